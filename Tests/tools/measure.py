"""Measures the browser client against its targets, with three nodes and browser profiles on the disk. Run it on a quiet
machine. Exits with 1 if a median misses its target.
"""

import statistics
import subprocess

from web.app.world import HERE, World, argument_parser

STORED = 10_000
# Notes when each text is on the screen: after the frame that paints it. Both browsers have the machine's clock.
WATCH = """
window.shown = {};
addEventListener("keydown", () => window.pressed = Date.now(), true);
new MutationObserver(() => {
    const text = [...document.querySelectorAll(".bubble > p")].at(-1)?.textContent;
    if (text) requestAnimationFrame(() => setTimeout(() => shown[text] ??= Date.now()));
}).observe(document, { childList: true, subtree: true });
"""
# Stores copies of the latest message.
FILL = """async ([user, count]) => {
    const { completed, result } = await import("/history/transaction.js");
    const transaction = (await result(indexedDB.open(`roost ${user}`))).transaction("entries", "readwrite");
    const entries = transaction.objectStore("entries");
    const { key, ...entry } = (await result(entries.openCursor(null, "prev"))).value;
    for (let n = 1; n <= count; n++) entries.add({ ...entry, message: `${n}`, text: `Stored message ${n}` });
    await completed(transaction);
}"""


def report(what, times, target):
    median = statistics.median(times)
    print(f"{what}: median {median:.0f} ms, slowest of {len(times)} {max(times):.0f} ms (target {target} ms)",
          flush=True)
    return median < target


options = argument_parser(__doc__).parse_args()
with World(options) as world:
    world.start()
    mira, jonas = (world.person(name, node=n, script=WATCH, on_disk=True) for n, name in enumerate(["mira", "jonas"]))
    for person, other in (mira, jonas), (jonas, mira):
        person.wait_for_worker()
        person.open_chat(other.name)
    mira.tell(jonas, "Hello")

    delays = []
    for number in range(30):
        writer, reader = (mira, jonas) if number % 2 else (jonas, mira)
        writer.page.fill("#write", f"Message {number}")
        # The script stays out of the way: its work would be part of the result.
        writer.page.wait_for_timeout(200)
        writer.press("Enter")
        writer.page.wait_for_timeout(300)
        delays.append(reader.until(f"shown['Message {number}']") - writer.page.evaluate("pressed"))

    jonas.page.evaluate(FILL, [jonas.name, STORED])
    world.close_browsers()
    paints = []
    for _ in range(5):
        # A new process each time: the worker and the database are cold.
        tab = world.visit(jonas.name, url="about:blank", script=WATCH, on_disk=True)
        tab.page.wait_for_timeout(1500)
        tab.page.goto(f"{jonas.url}#/chat/{mira.name}")
        paints.append(tab.until(f"shown['Stored message {STORED}'] - performance.timeOrigin || 0"))
        world.close_browsers()

raise SystemExit(not all([
    report("From Enter to the other browser's screen", delays, 100),
    report(f"From opening the page to the painted chat, {STORED} messages stored", paints, 1000),
    subprocess.call(["node", HERE.parent / "served.js", options.roost]) == 0]))
