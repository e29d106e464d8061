import { Refusal } from "../api/api.js";
import { ringMs } from "../history/calls.js";
import { Capture } from "./capture.js";
import { findPath, relayOf } from "./path.js";
import { Peer } from "./peer.js";

/** @typedef {import("../history/entry.js").Entry} Entry */
/** @typedef {import("./path.js").Home} Home */

const connectMs = 20_000;
const reconnectMs = 30_000;
const restartPauseMs = 6000;
/** The other side cannot make this device do more work than this. */
const signalsMax = 1000;

const newId = () => crypto.randomUUID().replaceAll("-", "");

/** One call in one tab, from the ring to its end. Tells `change`. */
export class Call extends EventTarget {
    /** @type {"starting" | "calling" | "ringing" | "connecting" | "talking" | "reconnecting" | "over"} */
    phase;
    /** Why it is over: the reason of a signal, `elsewhere`, or nothing if nobody was called. */
    reason = "";
    /** @type {"" | "microphone" | "camera" | "held" | "noKeys" | Refusal} */
    problem = "";
    /** @type {Awaited<ReturnType<typeof findPath>> | undefined} */
    path;
    /** @type {Peer | undefined} */
    peer;
    /** Names the tab that has taken the call. */
    #side = "";
    #startMs = 0;
    #signals = 0;
    #steps = Promise.resolve();
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    #deadline;
    /** @type {ReturnType<typeof setInterval> | undefined} */
    #restarts;
    #home;
    #entry;

    /**
     * @param {Home & { send: Home["client"]["send"] }} home
     * @param {string} chat
     * @param {boolean} isVideo
     * @param {Entry} [entry] The ring of the other person. Without it, this device calls.
     */
    constructor(home, chat, isVideo, entry) {
        super();
        this.#home = home;
        this.#entry = entry;
        this.chat = chat;
        this.isVideo = isVideo;
        this.isCaller = !entry;
        this.id = entry?.call?.id ?? newId();
        this.capture = new Capture(isVideo);
        this.phase = entry ? "ringing" : "starting";
        if (entry) this.#enter("ringing", entry.atMs + ringMs - home.client.now(), () => this.#close("missed"));
        this.#do(() => (entry ? this.#findPath() : this.#ring()));
    }

    get durationS() {
        return this.#startMs && Math.max(1, Math.round((performance.now() - this.#startMs) / 1000));
    }

    get isOver() {
        return this.phase === "over";
    }

    /** Until the person answers, this device opens no connection and sends nothing. */
    answer() {
        const wasWarned = this.path?.showsAddress;
        this.#do(async () => {
            if (this.phase !== "ringing" || !await this.#prepare()) return;
            if (this.path?.showsAddress && !wasWarned) return;
            await this.#connect(newId()).offer(this.isVideo);
        });
    }

    hangUp() {
        this.#end(this.phase === "ringing" ? "declined" : this.phase === "calling" ? "missed" : "ended");
    }

    /** The tab goes away, or takes another call. Other devices may still answer a ring. */
    leave() {
        if (this.phase === "ringing") this.#close("missed");
        else this.hangUp();
    }

    toggleMute() {
        this.capture.mute(!this.capture.isMuted);
        this.peer?.tellState();
        this.#note();
    }

    /** @param {"toggle" | "turn"} change */
    changeCamera(change) {
        if (change === "turn") this.capture.turn();
        else this.capture.wantsCamera = !this.capture.wantsCamera;
        this.#do(async () => this.phase !== "ringing" && this.#openDevices());
    }

    /** @param {import("../history/store.js").Changed} changed */
    take({ entries, signals = [] }) {
        for (const { chat, author, content } of signals) {
            if (chat === this.chat && content.id === this.id && author === chat) this.#takeSignal(content);
        }
        const entry = entries.find(({ chat, call }) => chat === this.chat && call?.id === this.id);
        if (!entry || this.isOver) return;
        this.#entry = entry;
        const state = entry.call?.state;
        if (this.phase === "ringing" && state) this.#close(state === "answered" ? "elsewhere" : state);
        if (!entry.refused) return;
        this.problem = new Refusal(entry.refused, "the server has refused the call");
        this.#close("");
    }

    /** @param {Record<string, any>} signal Of the other person. */
    #takeSignal(signal) {
        const { step, side = "", reason = "ended" } = signal;
        if (this.isOver) return;
        if (!this.isCaller && step === "end") this.#close(reason);
        else if (!this.isCaller && side !== this.#side) this.#close("elsewhere");
        // The first device that answers gets the call. The others can no longer decline it.
        else if (this.#side && side !== this.#side) return;
        else if (step === "end") this.#end(reason);
        else if (++this.#signals <= signalsMax) {
            const isFirst = this.phase === "calling" && step === "offer" && side;
            if (isFirst) this.#side = side;
            this.#do(async () => {
                if (isFirst) this.#connect(side);
                else if (step === "offer" && this.peer) await this.#renew();
                await this.peer?.take(signal);
            });
        }
    }

    async #ring() {
        if (!await this.#prepare()) return this.#close("");
        this.#enter("calling", ringMs, () => this.#end("missed"));
        // Not translated: released clients show it.
        const text = `📞 ${this.isVideo ? "Video" : "Voice"} call. To answer, open the latest Roost in a browser.`;
        return this.#home.send({ to: this.chat, body: { text }, call: { id: this.id, video: this.isVideo } });
    }

    async #prepare() {
        const hold = this.#home.client.trust.held.get(this.chat);
        this.problem = hold === "noKeys" ? hold : hold ? "held" : "";
        return !hold && await this.#openDevices() && await this.#findPath() && !this.isOver;
    }

    async #findPath() {
        try {
            this.path ??= await findPath(this.#home, this.chat);
        } catch (error) {
            if (!(error instanceof Refusal)) throw error;
            this.problem = error;
        }
        return this.path !== undefined;
    }

    async #openDevices() {
        this.problem = await this.capture.update().then((isWhole) => (isWhole ? "" : "camera"), () => "microphone");
        // After a headset is unplugged, the call goes on with another microphone.
        for (const track of Object.values(this.capture.tracks)) {
            if (track) track.onended = () => this.#do(() => this.#openDevices());
        }
        await this.peer?.attach();
        return this.problem !== "microphone";
    }

    /** @param {string} side */
    #connect(side) {
        if (!this.path) throw new Error("a call needs its path");
        this.#side = side;
        const fail = () => this.#end(this.peer?.lacksRelay ? "relay" : "failed");
        this.#enter("connecting", connectMs, fail);
        this.peer = new Peer(this.path.configuration, this.capture, (signal) => this.#send(signal), (event) => {
            if (this.isOver) return;
            if (event === "impossible") fail();
            if (event === "closed" && this.phase === "talking") this.#end("ended");
            if (event === "interrupted" && this.phase === "talking") this.#reconnect();
            if (event === "connected") {
                this.#startMs ||= performance.now();
                this.#enter("talking");
            }
            this.#note();
        });
        return this.peer;
    }

    #reconnect() {
        this.#enter("reconnecting", reconnectMs, () => this.#end("lost"));
        this.#home.client.hurry();
        if (this.isCaller) return;
        const restart = () => this.#do(async () => {
            await this.#renew();
            if (this.phase === "reconnecting") await this.peer?.restart();
        });
        restart();
        this.#restarts = setInterval(restart, restartPauseMs);
    }

    /** If no node answers, the earlier login may still work. */
    async #renew() {
        await relayOf(this.#home).then((servers) => this.peer?.renew(servers)).catch(() => {});
    }

    /** @param {() => Promise<unknown>} step It runs after those before it, unless the call is over by then. */
    #do(step) {
        this.#steps = this.#steps.then(async () => {
            if (!this.isOver) await step();
            this.#note();
        }).catch((error) => this.#fail(error));
    }

    /** @param {unknown} error */
    #fail(error) {
        if (this.isOver) return;
        console.warn("A call has failed.", error);
        this.#end("failed");
    }

    /** @param {Record<string, unknown>} signal */
    #send(signal) {
        if (this.isOver) return;
        const content = { type: "call", id: this.id, side: this.#side, ...signal };
        this.#home.client.signal(this.chat, content).catch((error) => this.#fail(error));
    }

    /** @param {string} reason The other side is told. */
    #end(reason) {
        if (this.isOver) return;
        if (this.phase !== "starting") this.#send({ step: "end", reason, durationS: this.durationS });
        const about = this.#entry?.message;
        if (this.isCaller && reason === "missed" && about) {
            // Unlike a signal, an edit causes a push, which ends the ring of a closed browser.
            // Not translated: released clients show it.
            const text = `📞 Missed ${this.isVideo ? "video" : "voice"} call`;
            const edit = { to: this.chat, kind: "EDIT", about, body: { text } };
            this.#home.client.send(edit).catch((error) => this.#fail(error));
        }
        this.#close(reason);
    }

    /** @param {string} reason */
    #close(reason) {
        if (this.isOver) return;
        this.reason = reason;
        if (reason) this.problem = "";
        this.capture.close();
        this.peer?.close();
        this.#enter("over");
    }

    /** @param {Call["phase"]} phase @param {number} [forMs] @param {() => void} [giveUp] */
    #enter(phase, forMs, giveUp) {
        this.phase = phase;
        clearTimeout(this.#deadline);
        clearInterval(this.#restarts);
        if (giveUp) this.#deadline = setTimeout(giveUp, forMs);
        this.#note();
    }

    #note() {
        this.dispatchEvent(new Event("change"));
    }
}
