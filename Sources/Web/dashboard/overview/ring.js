import { make, makeSvg } from "../../elements/make.js";
import { button } from "../../elements/parts.js";
import { badge, facts, hint, meter, panel } from "../parts.js";
import { bytes, duration, number, plural } from "../units.js";
import { limitMove, pauseMove } from "./actions.js";

/** @typedef {import("../overview").Ring} Ring */

/** The colours of the eggs, in an order in which neighbours differ. */
const colours = [8, 6, 2, 5, 7, 3, 1, 4];

/** @param {number} radius @param {number} from @param {number} to Parts of a turn, from the top. */
function arc(radius, from, to) {
    const at = (/** @type {number} */ turn) =>
        `${(radius * Math.sin(2 * Math.PI * turn)).toFixed(2)} ${(-radius * Math.cos(2 * Math.PI * turn)).toFixed(2)}`;
    // One command cannot draw a whole circle.
    return `M${at(from)}${[(from + to) / 2, to].map((turn) => `A${radius} ${radius} 0 0 1 ${at(turn)}`).join("")}`;
}

/** @param {Ring} ring @param {object[]} looks The attributes of each member. */
function drawRing({ arcs, members, epoch }, looks) {
    const total = arcs.reduce((sum, { slots }) => sum + slots, 0);
    const owned = members.map(() => "");
    let [from, lost, moving] = [0, "", ""];
    for (const { owners, next, slots, state } of arcs) {
        const to = from + slots / total;
        for (const [track, owner] of owners.entries()) owned[owner] += arc(84 - 14 * track, from, to);
        if (state === "withoutMajority") lost += arc(96, from, to);
        else if (next.length > 0) moving += arc(96, from, to);
        from = to;
    }
    const label = `The ring: ${number(total)} slots on ${plural(members.length, "node", "nodes")}, epoch ${epoch}`;
    return makeSvg("svg", { class: "ring", viewBox: "-100 -100 200 200", role: "img", "aria-label": label },
        ...owned.map((d, index) => makeSvg("path", { d, ...looks[index] }, makeSvg("title", {}, members[index]))),
        makeSvg("circle", { r: 70, pathLength: 64 }),
        makeSvg("path", { class: "lost", d: lost }), makeSvg("path", { class: "moving", d: moving }),
        makeSvg("text", { y: 2, class: "total" }, number(total)), makeSvg("text", { y: 16 }, `slots, epoch ${epoch}`));
}

/** @param {import("../overview").Move} move @param {boolean} mayAct */
const drawMove = ({ planned, left, isPaused, bytesPerSecondMax, secondsLeft }, mayAct) => [
    facts([
        ["Copies moved", `${number(Math.max(0, planned - left))} of ${number(planned)}`, meter(1 - left / planned)],
        ["Time left",
            isPaused ? badge("Paused", "notice") : secondsLeft ? duration(1000 * secondsLeft) : "not known yet"],
        ["Limit", bytesPerSecondMax ? `${bytes(bytesPerSecondMax)} a second` : "none"],
    ]),
    mayAct && make("div", { class: "btns" },
        button(isPaused ? "Resume…" : "Pause…", () => pauseMove(!isPaused)), button("Limit…", limitMove)),
];

/** @param {import("../overview").Overview} view @param {boolean} mayAct */
export function ringPanel({ ring, nodes }, mayAct) {
    if (!ring) return panel("The ring", "", hint("There is no ring yet. `roost init` makes it."));
    const away = nodes.filter(({ answers, standing }) => standing && !answers).map(({ name }) => name);
    const looks = ring.members.map((name, index) =>
        ({ class: `owner ${away.includes(name) ? "away" : ""}`, "data-egg": colours[index % colours.length] }));
    const owners = ring.members.map((name, index) => [
        make("span", looks[index], name), away.includes(name) && badge("away", "warning"),
        plural(ring.arcs.reduce((sum, { owners, slots }) => sum + (owners.includes(index) ? slots : 0), 0),
            "slot", "slots"),
    ]);
    return panel("The ring", "", make("div", { class: "plots" }, drawRing(ring, looks),
        make("div", { class: "stack" }, make("h3", {}, "Owners"), facts(owners),
            hint("Each track is one copy. Slots with the same owners are drawn together. " +
                "A dotted rim marks slots that move, a solid one those without a majority.")),
        make("div", { class: "stack" }, make("h3", {}, "Moving data"), ring.move ? drawMove(ring.move, mayAct) : [
            hint("Nothing is moving. A new node appears under Nodes, where it can be added."),
            mayAct && button("Limit…", limitMove),
        ])));
}
