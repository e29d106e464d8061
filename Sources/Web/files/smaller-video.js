import { codecsOf } from "./codecs.js";
import { withVideo } from "./video.js";
import { markOpaque, withIndex } from "./webm.js";

// Makes a video smaller by playing it into a recorder. So that takes as long as the video.

/** Chromium, Firefox and WebKit play both. An older Safari records only the second. */
const types = ["video/webm", "video/mp4"];
const soundRate = 96_000;
/** In bits per second. With fewer than the least, the picture is not worth sending. */
const rates = { least: 200_000, forLarge: 900_000, most: 1_500_000 };
const sides = { small: 640, large: 1280 };
const framesPerSecond = { least: 12, most: 30 };
/** An encoder may exceed its rate. */
const roomUsed = 0.8;
const savedBytesMin = 2_000_000;
/** The last sound is still on its way to the recorder when the player ends. */
const tailMs = 300;
/** A recording that exceeds its original by more has pauses. */
const surplusSMax = 1.5;
/** A player that stands for so long has hung, or was paused from outside: by a key, or by a call. */
const standingSMax = 8;

/** @typedef {{ rate: number, bytes: number, durationS: number, type: string }} Plan */

/**
 * @typedef {object} Smaller
 * @property {File} file
 * @property {boolean} isSilent Although the original has a track for sound.
 * @property {boolean} isJerky The device did not keep up.
 */

/**
 * Undefined if this browser cannot make the video much smaller, or not small enough.
 *
 * @param {number} size
 * @param {number} durationS
 * @param {number} bytesMax
 * @returns {Plan | undefined}
 */
export function planSmaller(size, durationS, bytesMax) {
    const type = types.find((type) => globalThis.MediaRecorder?.isTypeSupported(type));
    const rate = Math.floor(Math.min(rates.most, (8 * roomUsed * bytesMax) / durationS - soundRate));
    const bytes = ((rate + soundRate) * durationS) / 8;
    const isWorthIt = size > bytesMax || (bytes < size * 0.7 && size - bytes > savedBytesMin);
    return type && rate >= rates.least && isWorthIt ? { rate, bytes, durationS, type } : undefined;
}

/** The sound of a player as a track. None of it reaches the speaker. */
class SoundTap {
    isHeard = false;
    #context = new AudioContext();
    #analyser = new AnalyserNode(this.#context, { fftSize: 8192 });
    #samples = new Float32Array(this.#analyser.fftSize);

    /** @param {HTMLVideoElement} video */
    async open(video) {
        const end = this.#context.createMediaStreamDestination();
        const source = this.#context.createMediaElementSource(video);
        source.connect(end);
        source.connect(this.#analyser);
        video.muted = false;
        await this.#context.resume();
        return end.stream.getAudioTracks()[0];
    }

    listen() {
        this.#analyser.getFloatTimeDomainData(this.#samples);
        this.isHeard ||= this.#samples.some((sample) => sample !== 0);
    }

    close() {
        return this.#context.close();
    }
}

/** Counts the frames that a player shows. A recording repeats the last one while the decoder lags. */
class FrameCount {
    #shown = 0;
    #video;

    /** @param {HTMLVideoElement} video */
    constructor(video) {
        this.#video = video;
        const count = () => {
            this.#shown++;
            video.requestVideoFrameCallback(count);
        };
        video.requestVideoFrameCallback?.(count);
    }

    /** The original may have few frames itself. A browser that reports none gets no verdict. */
    get hasLagged() {
        const all = this.#video.getVideoPlaybackQuality().totalVideoFrames;
        return this.#shown > 0 && this.#shown < Math.min(all / 2, this.#video.duration * framesPerSecond.least);
    }
}

/**
 * @param {HTMLVideoElement} video
 * @param {Plan} plan
 * @param {{ tap?: SoundTap, signal: AbortSignal, progress: (part: number) => void }} options
 */
async function record(video, { rate, type }, { tap, signal, progress }) {
    const scale = Math.min(1, sides[rate < rates.forLarge ? "small" : "large"] / Math.max(video.width, video.height));
    // Encoders want even sides.
    const [width, height] = [video.width, video.height].map((side) => 2 * Math.ceil((side * scale) / 2));
    const canvas = Object.assign(document.createElement("canvas"), { width, height });
    const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d", { alpha: false }));
    const stream = canvas.captureStream();
    if (tap) stream.addTrack(await tap.open(video));
    signal.throwIfAborted();
    const options = {
        mimeType: type, videoBitsPerSecond: rate, audioBitsPerSecond: soundRate, videoKeyFrameIntervalDuration: 3000,
    };
    const recorder = new MediaRecorder(stream, options);
    const parts = /** @type {Blob[]} */ ([]);
    recorder.ondataavailable = ({ data }) => parts.push(data);
    const done = new AbortController();
    const frames = new FrameCount(video);
    let timer;
    try {
        await new Promise((resolve, reject) => {
            let [lastS, standingTicks] = [0, 0];
            timer = setInterval(() => {
                context.drawImage(video, 0, 0, width, height);
                tap?.listen();
                progress(video.currentTime / video.duration);
                standingTicks = video.currentTime !== lastS || video.ended || document.hidden ? 0 : standingTicks + 1;
                lastS = video.currentTime;
                if (standingTicks > standingSMax * framesPerSecond.most) reject(new Error("the video stands"));
            }, 1000 / framesPerSecond.most);
            // A hidden tab draws no frames.
            const follow = () => {
                if (video.ended) return;
                recorder[document.hidden ? "pause" : "resume"]();
                if (document.hidden) video.pause();
                else video.play().catch((error) => error.name === "AbortError" || reject(error));
            };
            document.addEventListener("visibilitychange", follow, { signal: done.signal });
            signal.addEventListener("abort", reject, { signal: done.signal });
            const followPlayer = () => video.ended || recorder[video.paused ? "pause" : "resume"]();
            for (const type of ["pause", "play"]) video.addEventListener(type, followPlayer, { signal: done.signal });
            video.onerror = reject;
            video.onended = () => setTimeout(() => recorder.stop(), tailMs);
            recorder.onerror = reject;
            recorder.onstop = () => (video.ended ? resolve(undefined) : reject());
            // What plays before the encoders have begun would be lost.
            recorder.onstart = follow;
            recorder.start();
        });
    } finally {
        done.abort();
        clearInterval(timer);
        for (const track of stream.getTracks()) track.stop();
    }
    return { bytes: new Uint8Array(await new Blob(parts).arrayBuffer()), hasLagged: frames.hasLagged };
}

/**
 * Call it during a tap, or the browser may not play. Rejects unless the result is smaller, and as long as the original.
 *
 * @param {File} file
 * @param {Plan} plan
 * @param {{ signal: AbortSignal, progress: (part: number) => void }} options
 * @returns {Promise<Smaller>}
 */
export async function makeSmaller(file, plan, options) {
    const tap = new SoundTap();
    try {
        const hasSound = (await codecsOf(file))?.hasSound ?? true;
        const { bytes, hasLagged } = await withVideo(file, 0, (video, state) => {
            if (state !== "shown") throw new Error("the video does not play");
            return record(video, plan, { ...options, tap: hasSound ? tap : undefined });
        });
        const name = file.name.replace(/(\.\w+)?$/, `.${plan.type.split("/")[1]}`);
        const frames = markOpaque(bytes) ?? Infinity;
        const smaller = new File([withIndex(bytes)], name, { type: plan.type });
        const lengthS = await withVideo(smaller, 0, async ({ duration }, state) => (state === "shown" ? duration : 0));
        const isWhole = Number.isFinite(lengthS) && lengthS >= plan.durationS - tailMs / 1000;
        if (!isWhole || smaller.size >= file.size) throw new Error("the recording is cut off, or not smaller");
        const isJerky = hasLagged || frames < plan.durationS * framesPerSecond.least
            || lengthS > plan.durationS + surplusSMax;
        return { file: smaller, isSilent: hasSound && !tap.isHeard, isJerky };
    } finally {
        void tap.close();
    }
}
