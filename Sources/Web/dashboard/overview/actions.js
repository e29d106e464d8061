import { openDialog, openForm, toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { action } from "../../elements/parts.js";
import { selection } from "../../elements/selection.js";
import { list, span } from "../../wording/words.js";
import { get, post } from "../admin.js";
import { hint, into, load, prose, table } from "../parts.js";
import { bytes, capital, number, plural } from "../units.js";

// Changes of the cluster. Each shows what it would do, and then asks.

/** @typedef {Omit<Parameters<typeof openForm>[0], "title">} Plan */

/** @param {string} title @param {() => Promise<Plan>} plan */
function openPlan(title, plan) {
    const content = make("div", { class: "stack" });
    const waiting = openDialog(title, content);
    void load(content, async () => {
        const form = await plan();
        if (!waiting.open) return [];
        waiting.close();
        openForm({ title, ...form });
        return [];
    });
}

/** @param {string} path @param {object} body @param {string} done */
const saving = (path, body, done) => () => post(path, body).then(() => toast(done));

/** @param {string} text */
const caution = (text) => make("p", { class: "alarm", "data-severity": "warning" }, prose(text));

/** @param {"add" | "remove"} verb @param {string[]} names */
export function changeRing(verb, names) {
    const change = { verb, node: names.join(",") };
    openPlan(`${capital(verb)} ${list(names)}?`, async () => {
        /**
         * @type {{ shares: { node: string, before: number, after: number }[], replicasToMove: number,
         *     bytesToMove: number, mediaBytesToMove: number, warnings: string[] }}
         */
        const plan = await post("ring/plan", change);
        const content = [
            make("p", {}, `${plural(plan.replicasToMove, "copy", "copies")} of slots will move: about ` +
                `${bytes(plan.bytesToMove)} of messages and accounts, and ${bytes(plan.mediaBytesToMove)} of media.`),
            table(["Node", "Slots now", "Afterwards"],
                plan.shares.map(({ node, before, after }) => [node, number(before), number(after)])),
            ...plan.warnings.map((text) => caution(`Warning: ${text}.`)),
            verb === "remove" && hint("A removed node can come back only with an empty data directory."),
            hint(`The same as \`roost ${verb} ${names.join(" ")}\``),
        ];
        const save = saving("ring/change", change, "Decided. The ring shows the move.");
        return { content, save, deed: capital(verb), isBad: verb === "remove" };
    });
}

/** @param {string} node @param {number} overS */
const drain = (node, overS) => openPlan(`Drain ${node}?`, async () => {
    /** @type {{ lines: string[], obstacle?: string }} */
    const { lines, obstacle } = await get(`drain/plan?node=${encodeURIComponent(node)}&overS=${overS}`);
    const force = Boolean(obstacle);
    return {
        content: [
            ...lines.map((line) => make("p", {}, prose(line))), obstacle && caution(obstacle),
            hint(`The same as \`roost node drain ${node} --over ${overS}s${force ? " --force" : ""}\``),
        ],
        deed: force ? "Drain anyway" : "Drain", isBad: force,
        save: saving("drain", { node, overS, force }, `The drain of ${node} has begun.`),
    };
});

/** @param {string} node */
const undrain = (node) => openForm({
    title: `End the drain of ${node}?`, deed: "End the drain",
    content: [make("p", {}, "The node will take clients again."), hint(`The same as \`roost node undrain ${node}\``)],
    save: saving("undrain", { node }, `${node} takes clients again.`),
});

/** @param {string} name */
export function openNode(name) {
    /** @param {string} text @param {() => void} next */
    const row = (text, next, isBad = false) => action({
        text, isBad,
        act: () => {
            dialog.close();
            next();
        },
    });
    const draining = make("div", { class: "stack" });
    const dialog = openDialog(name, draining,
        make("div", { class: "box-rows" }, row("Remove from the cluster…", () => changeRing("remove", [name]), true)));
    void load(draining, async () => {
        const { phase } = await get(`drain?node=${encodeURIComponent(name)}`);
        const rows = phase === "open"
            ? [30, 300, 1800].map((seconds) => row(`Drain over ${span(seconds)}…`, () => drain(name, seconds)))
            : [row("End the drain…", () => undrain(name))];
        return [hint("A drain sends clients to the other nodes. The data stays."),
            make("div", { class: "box-rows" }, rows)];
    });
}

/** @param {boolean} pauses */
export function pauseMove(pauses) {
    const verb = pauses ? "pause" : "resume";
    openPlan(`${capital(verb)} the move?`, async () => {
        const { left } = await get("ring/progress");
        const text = `${plural(left, "copy has", "copies have")} not arrived yet. People are served either way.`;
        return {
            content: [make("p", {}, text), hint(`The same as \`roost rebalance ${verb}\``)], deed: capital(verb),
            save: saving("ring/change", { verb }, pauses ? "The move is paused." : "The move goes on."),
        };
    });
}

export const limitMove = () => openPlan("Limit the speed of moves", async () => {
    /** @type {number} */
    const now = (await get("ring/progress")).bytesPerSecondMax;
    const wish = { verb: "limit", bytesPerSecond: now };
    const options = [...new Set([now, ...[0, 1, 4, 16, 64, 256].map((mebibytes) => mebibytes * 2 ** 20)])]
        .sort((a, b) => a - b).map((value) => ({ value, text: value ? `${bytes(value)} a second` : "None" }));
    const content = [
        make("p", {}, "A lower limit leaves more of the disks and the network to people. Moves then take longer."),
        selection({ text: "Limit", value: now, options, change: into(wish, "bytesPerSecond") }),
        hint("The same as `roost rebalance limit`"),
    ];
    return { content, deed: "Set the limit", save: saving("ring/change", wish, "The limit is set.") };
});
