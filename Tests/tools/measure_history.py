"""Measures what a long history costs the browser client: 100,000 messages against 10,000, 3 % of them photos of 300 KB.
On day 62 it changes the phone, loses the new one and recovers, and compares every message and file. It needs about
6 GB of disk, and 45 minutes: a node takes two requests a second that change something. Exits with 1 if a ratio misses
its target.
"""

import contextlib
import datetime
import pathlib
import statistics
import time

from released.samples.clock import Clock
from web.app import years
from web.app.world import PHONE, World, argument_parser, nodes, same

SECONDS = 7200
TARGETS = {
    "backup after one message, CPU s": 2, "first results of a typed search, CPU s": 2,
    "opening the oldest result, CPU s": 2, "transfer, old phone, peak MB": 1.3, "transfer, new phone, peak MB": 1.3,
    "recovery, peak MB": 1.3}


def processes(world, profile):
    """The browser of a profile and all its descendants, with their command lines."""
    parents, commands = {}, {}
    for path in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            commands[int(path.name)] = (path / "cmdline").read_text().replace("\0", " ")
            parents[int(path.name)] = int((path / "stat").read_text().rsplit(")", 1)[1].split()[1])
    found = {pid for pid, command in commands.items() if f"--user-data-dir={world.folder / profile} " in command}
    while more := {pid for pid, parent in parents.items() if parent in found} - found:
        found |= more
    return {pid: commands[pid] for pid in found}


def cpu_of(world, profile, act):
    """The CPU seconds of the whole browser."""
    pids = processes(world, profile)
    before = sum(map(nodes.cpu_seconds, pids))
    act()
    return sum(map(nodes.cpu_seconds, pids)) - before


def peak_of(world, profile):
    """The highest resident memory of its largest page, in MB."""
    pages = [pid for pid, command in processes(world, profile).items() if "--type=renderer" in command]
    statuses = [pathlib.Path(f"/proc/{pid}/status").read_text() for pid in pages]
    return max(int(status.split("VmHWM:")[1].split()[0]) for status in statuses) / 1000


def wait(tab, what, condition):
    """The waits of the tests are too short for this."""
    begun = time.monotonic()
    while not condition():
        assert time.monotonic() < begun + SECONDS, f"no {what}: {tab.page.inner_text('body')[:500]}"
        tab.page.wait_for_timeout(1000)
    print(f"  {what} after {time.monotonic() - begun:.0f} s", flush=True)


def rest(tab):
    wait(tab, "rest", lambda: not any(years.act(tab, years.HAS_CHORE, kind) for kind in ("file", "index")))


def search_costs(world, tab):
    def type_word():
        tab.page.locator(".find input").press_sequentially("marmalade", delay=300)
        tab.see("[role=search] .row", "Marmalade")

    def open_oldest():
        tab.click("[role=search] .row", "Egg 0!")
        tab.see(".msg.found", "Egg 0!")

    tab.go("")
    tab.go("search")
    typed = cpu_of(world, "third", type_word)
    tab.see("[role=search] .row", "Egg 0!")
    return typed, cpu_of(world, "third", open_oldest)


def play(world, count, photos):
    def phone(profile, script=None):
        tab = world.visit(profile, on_disk=True, script=script, **PHONE)
        tab.name = "mira"
        return tab

    old = phone("old").sign_up()
    chats = [world.person(f"friend{n}").name for n in range(5)]
    world.close_browsers(keep=1)
    for start in range(0, count, 10_000):
        years.fill(old, chats, 10_000, photos * 10_000 // count, 300_000, start)
        # That renews the account's burst of requests.
        world.nodes[0].kill()
        world.revive()
    rest(old)
    history = years.summary(old)
    same(history[:2], [count, photos])
    file = years.act(old, years.IDS)[0]
    world.close_browsers()

    clock = Clock(datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=62), world.folder)
    for node in world.nodes:
        node.kill()
        node.command = clock.command() + node.command
    world.revive()
    old = phone("old", clock.script())
    old.see(".app")
    same(years.act(old, "return (await home.api.send('GET', `media/${value}`)).status", file), 404)
    new = years.link(old, phone("new", clock.script()))
    wait(old, "transfer", lambda: old.find(".card", "Your other device has all your chats").count())
    figures = {f"transfer, {name} phone, peak MB": peak_of(world, name) for name in ("old", "new")}
    years.log_out(old, "has confirmed that it has them all")
    years.check_kept(new, history)
    code = years.show_code(new)
    years.use_code(new)
    wait(new, "backup", lambda: not new.find("dialog").count())
    print(f"  {new.see('.toast').inner_text()}", flush=True)
    world.close_browsers()

    third = phone("third", clock.script()).log_in()
    years.type_code_after_login(third, code)
    wait(third, "recovery", lambda: third.find("dialog", f"{count:,} messages are back").count())
    third.push("Done")
    rest(third)
    figures["recovery, peak MB"] = peak_of(world, "third")
    years.check_kept(third, history)

    backups = []
    for number in range(6):
        years.fill(third, chats, 1, 0, start=count + 1 + number)
        backups.append(cpu_of(world, "third", lambda: years.act(third, "await home.backups.save()")))
    typed, opened = zip(*(search_costs(world, third) for _ in range(3)), strict=True)
    return figures | dict(zip(TARGETS, map(statistics.median, [backups[1:], typed, opened]), strict=False))


parser = argument_parser(__doc__)
parser.add_argument("--photos", type=int, default=3000, help="of the long history; the short one has a tenth")
options = parser.parse_args()
results = []
for size in 10_000, 100_000:
    print(f"{size:,} messages", flush=True)
    with World(options) as place:
        place.start(1, options=["--media-backup-mib", "2048", "--clock-jump-wait-seconds", "0"], slots=64)
        results.append(play(place, size, options.photos * size // 100_000))
        same(place.page_errors(), [])
for name, target in TARGETS.items():
    small, large = (result[name] for result in results)
    print(f"{name}: {small:.2f} and {large:.2f}, ratio {large / small:.2f} (target {target})")
raise SystemExit(any(results[1][name] > target * results[0][name] for name, target in TARGETS.items()))
