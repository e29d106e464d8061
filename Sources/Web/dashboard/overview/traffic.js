import { make } from "../../elements/make.js";
import { badge, facts, meter, panel } from "../parts.js";
import { duration, milliseconds, number, unknown } from "../units.js";

/** @typedef {(view: import("../overview").Overview, plot: import("./plot.js").Plot) => HTMLElement} Panel */

/** @type {Panel} */
export const speedPanel = ({ sent, sync, pauseMaxMs }, plot) => panel("Speed", "", make("div", { class: "plots" },
    plot(milliseconds, { key: "sentP50Ms", title: "Until sent, p50", now: sent.p50Ms },
        { key: "sentP99Ms", title: "p99", now: sent.p99Ms }),
    plot(milliseconds, { key: "syncP99Ms", title: "Disk sync, p99", now: sync.p99Ms }),
    plot(milliseconds, { key: "pauseMaxMs", title: "Longest pause of a loop", now: pauseMaxMs })));

/** @type {Panel} */
export function messagesPanel({ traffic }, plot) {
    const refusals = Object.entries(traffic.refusals).filter(([, rate]) => rate > 0).sort((a, b) => b[1] - a[1]);
    return panel("Messages a second", "third",
        plot(number, { key: "messagesIn", title: "In", now: traffic.messagesIn },
            { key: "messagesOut", title: "Out", now: traffic.messagesOut }),
        plot(number, { key: "refusals", title: "Refused", now: refusals.reduce((sum, [, rate]) => sum + rate, 0) }),
        facts(refusals.map(([code, rate]) => [code, number(rate)])));
}

/** @type {Panel} */
export function waitingPanel({ waiting: { messages, oldestAtMs, fullest = [] }, atMs }, plot) {
    return panel("Waiting for their readers", "third",
        plot(number, { key: "waiting", title: "Messages", now: messages }),
        facts([["The oldest", oldestAtMs ? duration(atMs - oldestAtMs) : unknown]]),
        fullest.length > 0 && make("h3", {}, "The fullest mailboxes"),
        facts(fullest.map(({ user, messages }) => [user, number(messages), meter(messages / fullest[0].messages)])));
}

/** @type {Panel} */
export const connectionsPanel = ({ nodes, sessions, traffic, problems }, plot) => panel("Connections", "third",
    plot(number, { key: "sessions", title: "Open", now: sessions }),
    plot(number, { key: "logins", title: "Logins a second", now: traffic.logins }),
    problems.some(({ kind }) => kind === "reconnectStorm") && badge("This is a reconnect storm", "warning"),
    facts(nodes.filter(({ standing }) => standing).map((node) =>
        [node.name, node.answers ? number(node.sessions) : unknown, meter(node.sessions / sessions)])));
