/** The notes of each tone: the start and the length in seconds, and the pitch in hertz. */
const tones = {
    ringing: [[0, 0.4, 659], [0.2, 0.4, 784], [0.4, 0.8, 988], [1, 0.4, 784], [1.2, 0.8, 988]],
    calling: [[0, 1.2, 425]],
};
const repeatMs = 3500;

/**
 * Plays a tone until the returned function is called. Browsers keep a page silent that nobody has touched yet.
 *
 * @param {keyof tones} name
 */
export function playTone(name) {
    const context = new AudioContext();
    const play = () => {
        if (context.state !== "running") return;
        if (name === "ringing") navigator.vibrate?.([400, 200, 400]);
        for (const [start, length, frequency] of tones[name]) {
            const at = context.currentTime + start;
            const [note, volume] = [new OscillatorNode(context, { frequency }), new GainNode(context, { gain: 0 })];
            volume.gain.setValueAtTime(0, at).linearRampToValueAtTime(0.2, at + 0.02)
                .linearRampToValueAtTime(0, at + length);
            note.connect(volume).connect(context.destination);
            note.start(at);
            note.stop(at + length);
        }
    };
    context.resume().then(play, () => {});
    const timer = setInterval(play, repeatMs);
    return () => {
        clearInterval(timer);
        void context.close();
    };
}
