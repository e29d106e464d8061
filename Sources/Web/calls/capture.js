/** The microphone and the camera of one call. */
export class Capture {
    /** @type {{ audio?: MediaStreamTrack, video?: MediaStreamTrack }} */
    tracks = {};
    isMuted = false;
    facing = "user";
    hasSeveralCameras = false;
    #isClosed = false;

    /** @param {boolean} wantsCamera */
    constructor(wantsCamera) {
        this.wantsCamera = wantsCamera;
    }

    /** Opens and closes the devices. Throws without a microphone; returns false if only the camera has failed. */
    async update() {
        if (!this.wantsCamera) this.tracks.video?.stop();
        const lacks = (/** @type {"audio" | "video"} */ kind) => this.tracks[kind]?.readyState !== "live";
        const audio = lacks("audio");
        const video = this.wantsCamera && lacks("video") && { facingMode: this.facing };
        try {
            const stream = (audio || video) && await navigator.mediaDevices.getUserMedia({ audio, video });
            for (const track of stream ? stream.getTracks() : []) Object.assign(this.tracks, { [track.kind]: track });
        } catch (error) {
            if (!video || this.#isClosed) throw error;
            this.wantsCamera = false;
            await this.update();
            return false;
        }
        // The call may have ended while the browser asked for the permission.
        if (this.#isClosed) this.close();
        if (lacks("video")) this.tracks.video = undefined;
        this.mute(this.isMuted);
        const devices = video ? await navigator.mediaDevices.enumerateDevices() : [];
        this.hasSeveralCameras ||= devices.filter(({ kind }) => kind === "videoinput").length > 1;
        return true;
    }

    /** @param {boolean} isMuted */
    mute(isMuted) {
        this.isMuted = isMuted;
        if (this.tracks.audio) this.tracks.audio.enabled = !isMuted;
    }

    /** Phones open only one camera at a time. Call `update` afterwards. */
    turn() {
        this.tracks.video?.stop();
        this.facing = this.facing === "user" ? "environment" : "user";
    }

    close() {
        this.#isClosed = true;
        for (const track of Object.values(this.tracks)) track?.stop();
    }
}
