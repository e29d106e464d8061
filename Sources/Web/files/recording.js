import { voiceType } from "./description.js";
import { columnsOf } from "./waveform.js";
import { withIndex } from "./webm.js";

/** Chromium, Firefox and WebKit play both. An older Safari records only the second. */
const types = ["audio/webm;codecs=opus", "audio/mp4"];
const audioBitsPerSecond = 32_000;
const levelPauseMs = 100;
const columns = 64;
const durationMsMax = 30 * 60_000;

/** Records the microphone. It ends by itself at the longest duration, and when the microphone goes away. */
export class Recording {
    /** The loudness so far, from 0 to 255. */
    levels = /** @type {number[]} */ ([]);
    /** A microphone can take seconds to deliver its first sound. */
    #begunMs = Infinity;
    #recorder;

    /** @param {() => void} onLevel */
    static async begin(onLevel) {
        const stream = await navigator.mediaDevices.getUserMedia({ audio: { channelCount: 1 } });
        try {
            return new Recording(stream, onLevel);
        } catch (error) {
            release(stream);
            throw error;
        }
    }

    /** @param {MediaStream} stream @param {() => void} onLevel */
    constructor(stream, onLevel) {
        const mimeType = types.find((type) => MediaRecorder.isTypeSupported(type)) ?? types[0];
        const parts = /** @type {Blob[]} */ ([]);
        this.#recorder = new MediaRecorder(stream, { mimeType, audioBitsPerSecond });
        this.#recorder.ondataavailable = ({ data }) => parts.push(data);
        this.#recorder.onstart = ({ timeStamp }) => {
            this.#begunMs = timeStamp;
        };
        this.#recorder.start();
        const meter = openMeter(stream);
        const timer = setInterval(() => {
            if (this.durationMs > 0) this.levels.push(meter.level());
            if (this.durationMs >= durationMsMax) this.stop();
            onLevel();
        }, levelPauseMs);
        /** Resolves at the end; with undefined if no sound has come. */
        this.file = new Promise((resolve) => this.#recorder.addEventListener("stop", resolve)).then(async () => {
            clearInterval(timer);
            void meter.close();
            release(stream);
            const voice = { durationMs: this.durationMs, waveform: columnsOf(this.levels, columns) };
            const name = mimeType === "audio/mp4" ? "voice.m4a" : "voice.webm";
            const bytes = withIndex(new Uint8Array(await new Blob(parts).arrayBuffer()), voice.durationMs);
            const file = new File([bytes], name, { type: voiceType(mimeType, voice) });
            return file.size > 0 && this.levels.length > 0 ? file : undefined;
        });
    }

    get durationMs() {
        return Math.max(0, Math.ceil(performance.now() - this.#begunMs));
    }

    stop() {
        if (this.#recorder.state !== "inactive") this.#recorder.stop();
    }
}

/** @param {MediaStream} stream */
function release(stream) {
    for (const track of stream.getTracks()) track.stop();
}

/** @param {MediaStream} stream */
function openMeter(stream) {
    const context = new AudioContext();
    // At 48 kHz, this many samples nearly fill the pause between two readings.
    const analyser = new AnalyserNode(context, { fftSize: 4096 });
    const samples = new Float32Array(analyser.fftSize);
    const source = context.createMediaStreamSource(stream);
    source.connect(analyser);
    return {
        level() {
            analyser.getFloatTimeDomainData(samples);
            return Math.min(255, 255 * samples.reduce((peak, sample) => Math.max(peak, Math.abs(sample)), 0));
        },
        close() {
            source.disconnect();
            return context.close();
        },
    };
}
