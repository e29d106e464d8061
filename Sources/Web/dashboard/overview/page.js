import { make } from "../../elements/make.js";
import { hint } from "../parts.js";
import { patch } from "../patch.js";
import { changesPanel, servicesPanel } from "./events.js";
import { copiesPanel, diskPanel, nodesPanel, regionsPanel, stopPanel } from "./nodes.js";
import { plotter } from "./plot.js";
import { ringPanel } from "./ring.js";
import { connectionsPanel, messagesPanel, speedPanel, waitingPanel } from "./traffic.js";
import { verdict } from "./verdict.js";

/** @param {AbortSignal} signal @param {import("../feed.js").Feed} feed */
export function overviewPage(signal, feed) {
    /** @type {number | undefined} Where the pointer is in a plot, from 0 to 1. */
    let pointer;
    const point = (/** @type {PointerEvent} */ { target, clientX }) => {
        const box = /** @type {Element} */ (target).closest(".curves")?.getBoundingClientRect();
        const before = pointer;
        pointer = box && (clientX - box.left) / box.width;
        if (pointer !== before) draw();
    };
    const page = make("main", { class: "board", pointermove: point, pointerleave: point });
    const draw = () => {
        const { overview: view, mayAct, outage } = feed;
        page.classList.toggle("stale", Boolean(outage));
        if (!view) return patch(page, [make("h1", { class: "sr" }, "Cluster"), hint("Asking the cluster…")]);
        const plot = plotter(view.history, pointer);
        patch(page, [
            verdict(view, Boolean(outage)), nodesPanel(view, mayAct), ...(view.regions ? [regionsPanel(view)] : []),
            stopPanel(view), copiesPanel(view), diskPanel(view),
            speedPanel(view, plot), messagesPanel(view, plot), waitingPanel(view, plot), connectionsPanel(view, plot),
            ringPanel(view, mayAct), changesPanel(view), servicesPanel(view),
        ]);
    };
    feed.watch(signal, draw);
    return page;
}
