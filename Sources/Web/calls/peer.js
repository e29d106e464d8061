/** Candidates that come within this time share a message. */
const gatherMs = 40;
const candidatesMax = 32;

/**
 * The WebRTC connection of a call. The device that takes the call makes all offers, so two offers never cross.
 *
 * The descriptions hold the fingerprints of both sides' DTLS keys, and travel as encrypted messages. So nobody who
 * cannot forge those messages can listen.
 */
export class Peer {
    /** @type {Record<string, MediaStreamTrack | undefined>} */
    tracks = {};
    /** What the other side says of itself. */
    other = { isMuted: false, hasCamera: false };
    /** @type {string[]} */
    #candidates = [];
    #hasRelay = false;
    #connection;
    #channel;
    #capture;
    #send;

    /**
     * @param {RTCConfiguration} configuration
     * @param {import("./capture.js").Capture} capture
     * @param {(signal: Record<string, unknown>) => void} send
     * @param {(event: "connected" | "interrupted" | "impossible" | "closed" | "changed") => void} tell
     */
    constructor(configuration, capture, send, tell) {
        const connection = new RTCPeerConnection(configuration);
        this.#connection = connection;
        this.#capture = capture;
        this.#send = send;
        // It works while no node does, and closes when the other side hangs up or closes its tab.
        this.#channel = connection.createDataChannel("state", { negotiated: true, id: 0 });
        this.#channel.onopen = () => this.tellState();
        this.#channel.onclose = () => tell("closed");
        this.#channel.onmessage = ({ data }) => {
            const words = `${data}`.split(" ");
            this.other = { isMuted: words.includes("muted"), hasCamera: words.includes("camera") };
            tell("changed");
        };
        connection.ontrack = ({ track }) => {
            this.tracks[track.kind] = track;
            tell("changed");
        };
        connection.onconnectionstatechange = () => {
            if (connection.connectionState === "connected") tell("connected");
            if (["disconnected", "failed"].includes(connection.connectionState)) tell("interrupted");
        };
        connection.onicecandidate = ({ candidate }) => {
            if (candidate?.candidate) this.#gather(candidate.candidate);
            // A refused login at the relay changes no state.
            if (!candidate && this.#isRelayOnly && !this.#hasRelay) tell("impossible");
        };
    }

    get #isRelayOnly() {
        return this.#connection.getConfiguration().iceTransportPolicy === "relay";
    }

    /** The server has a relay, which has not let this device in. */
    get lacksRelay() {
        return !this.#hasRelay && Boolean(this.#connection.getConfiguration().iceServers?.length);
    }

    /** @param {boolean} isVideo */
    async offer(isVideo) {
        for (const kind of isVideo ? ["audio", "video"] : ["audio"]) this.#connection.addTransceiver(kind);
        await this.#describe("offer");
    }

    /** @param {RTCIceServer[]} iceServers The login of the call's start may have ended. */
    renew(iceServers) {
        const configuration = { ...this.#connection.getConfiguration(), iceServers };
        if (iceServers.length > 0) this.#connection.setConfiguration(configuration);
    }

    /** Looks for a new way, as after a change of the network. */
    async restart() {
        if (this.#connection.signalingState !== "stable") return;
        this.#connection.restartIce();
        await this.#describe("offer");
    }

    /** @param {Record<string, any>} signal */
    async take({ step, sdp = "", candidates = [] }) {
        const connection = this.#connection;
        if (step === "offer" || (step === "answer" && connection.signalingState === "have-local-offer")) {
            await connection.setRemoteDescription({ type: step, sdp: sdp.replace(/^a=candidate.*\r?\n?/gim, "") });
            if (step === "offer") await this.#describe("answer");
        }
        for (const candidate of candidates) {
            // Looking up a stranger's host name would show this device's name server.
            if (this.#isRelayOnly && !/^(\S+ ){4}([\d.]+|[\da-f]*:[\da-f:]+) /i.test(candidate)) continue;
            // One from before a restart is refused, and the others still count.
            await connection.addIceCandidate({ candidate, sdpMLineIndex: 0 }).catch(() => {});
        }
    }

    /** Sends what the microphone and the camera give now. */
    async attach() {
        for (const transceiver of this.#connection.getTransceivers()) {
            const kind = /** @type {"audio" | "video"} */ (transceiver.receiver.track.kind);
            transceiver.direction = "sendrecv";
            await transceiver.sender.replaceTrack(this.#capture.tracks[kind] ?? null);
        }
        this.tellState();
    }

    tellState() {
        const { isMuted, tracks } = this.#capture;
        const words = `${isMuted ? "muted" : ""} ${tracks.video ? "camera" : ""}`;
        if (this.#channel.readyState === "open") this.#channel.send(words);
    }

    close() {
        this.#connection.close();
    }

    /** @param {"offer" | "answer"} step */
    async #describe(step) {
        const connection = this.#connection;
        // Browsers keep sound and picture of one stream in step.
        const stream = !connection.localDescription && new MediaStream();
        if (stream) for (const sender of connection.getSenders()) sender.setStreams?.(stream);
        await this.attach();
        await connection.setLocalDescription();
        this.#send({ step, sdp: connection.localDescription?.sdp });
    }

    /** @param {string} candidate */
    #gather(candidate) {
        this.#hasRelay ||= candidate.includes(" typ relay");
        if (this.#candidates.push(candidate) > 1) return;
        const send = () => this.#send({ step: "ice", candidates: this.#candidates.splice(0).slice(-candidatesMax) });
        setTimeout(send, gatherMs);
    }
}
