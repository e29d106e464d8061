"""People call each other in Chromium, directly and through a coturn that `roost setup` has configured.

All runs in a network of its own, which leads nowhere. WebRTC needs real time, so the calls run alone.
"""

import re

import pytest

from harness import nodes, regions
from harness.http_client import request

from . import playing
from .devtools import phone_and_friend
from .relay import ADDRESS, FAR_ADDRESS, Relay
from .review import review
from .timers import holding
from .world import Terminal, World, same, until

pytestmark = pytest.mark.needs("root", "coturn", "iproute2")

# Keeps the connections and the tracks. Small pictures save CPU time.
WATCH = holding("/calls/call.js", 1000) + """if (navigator.mediaDevices) {
    Object.assign(window, { connections: [], tracks: [] });
    window.RTCPeerConnection = class extends RTCPeerConnection {
        constructor(settings) { super(settings); connections.push(this); }
    };
    const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
    navigator.mediaDevices.getUserMedia = async ({ audio, video }) => {
        if (window.refuses) throw new DOMException("", "NotAllowedError");
        const stream = await open({ audio, video: video && { width: 320, height: 240, frameRate: 10 } });
        tracks.push(...stream.getTracks());
        return stream;
    };
    addEventListener("click", ({ target }) => target.closest("#call-answer") && (window.answerMs = Date.now()), true);
    const notice = ({ target }) => target.matches(".call-far") && (window.frameMs = Date.now());
    document.addEventListener("loadeddata", notice, true);
}"""
STATISTICS = "async () => [...(await connections.at(-1).getStats()).values()]"


@pytest.fixture(scope="module")
def relay(own_network, world_options):
    with Relay(world_options) as relay:
        relay.set_up()
        yield relay


@pytest.fixture(autouse=True)
def restart_relay(relay):
    relay.start()


@pytest.fixture(scope="module")
def shared_world(relay, chromium, world_options):
    with World(world_options, is_short=True, browser=chromium) as world:
        world.start(1, options=relay.node_options(), slots=8)
        yield world


def people(world, *names, **options):
    return [world.person(name, script=WATCH, **options) for name in names]


def dial(caller, other, kind="voice"):
    caller.open_chat(other.name)
    caller.click(f"#{kind}-call")


def received(tab, field):
    return sum(row.get(field, 0) for row in tab.page.evaluate(STATISTICS) if row["type"] == "inbound-rtp")


def flows(*tabs, field="packetsReceived"):
    for tab in tabs:
        tab.see("#call-state", "Encrypted end to end")
        before = received(tab, field)
        until(field, lambda tab=tab, before=before: received(tab, field) > before + 2)


def answer_with_video(caller, other):
    other.click("#call-answer")
    delay = max(tab.until("window.frameMs") for tab in (caller, other)) - other.page.evaluate("answerMs")
    print(f"  Both show a picture {delay} ms after the answer.")
    flows(caller, other, field="framesDecoded")


def candidates(tab, side):
    return {row["candidateType"] for row in tab.page.evaluate(STATISTICS) if row["type"] == f"{side}-candidate"}


def is_over(tab, line):
    tab.see_no(".call")
    tab.see(".log li:last-child", line)
    assert tab.page.evaluate("tracks.every((track) => track.readyState === 'ended')")


def is_told(tab, words):
    tab.see("#call-close")
    assert tab.find(".call", words).count(), f"not {words!r}, but {tab.see('.call').inner_text()!r}"
    tab.click("#call-close")


def test_the_relay_reaches_no_other_address(world, relay):
    url, token = f"{world.nodes[0].url}/v1/calls/relay", nodes.register(world.nodes[0], "iris")
    answer = request("GET", url, token=token).ok()
    same(answer.headers["Cache-Control"], "no-store")
    [login] = answer.json()["iceServers"]
    assert "iris" not in login["username"]
    for address in "10.77.0.1", "192.168.77.1", "127.0.0.77", "198.51.100.77":
        said = relay.ask_for(address, login)
        assert "error 403" in said, said
    same(request("GET", url).status, 401)


def test_setup_keeps_the_relay_and_hands_it_to_new_hosts(relay):
    first, second = relay.first, relay.host("second", 60)
    before = first.files()
    said = first.setup("--calls", "--skip-checks")
    same(first.files(), before)
    assert before["turn-secret.key"].decode().strip() not in said
    same((first.folder / "turnserver.conf").stat().st_mode & 0o007, 0)
    second.setup("--join", first.token(), "--skip-checks")
    same(second.files()["turn-secret.key"], before["turn-secret.key"])
    assert f"turn:{ADDRESS}:3478" in second.config.read_text()
    assert "names a relay already" in second.setup("--calls", "--skip-checks", code=1)
    first.stop()
    second.stop()


@pytest.mark.alone
def test_contacts_talk_directly_through_the_restart_of_their_node(world, relay):
    relay.stop()
    mira, jonas = people(world, "mira", "jonas")
    mira.api("PUT", f"contacts/{jonas.name}")
    jonas.api("PUT", f"contacts/{mira.name}")
    dial(mira, jonas, "video")
    answer_with_video(mira, jonas)
    mira.click("#call-camera")
    jonas.see_no(".call-far")
    jonas.click("#call-camera")
    world.nodes[0].kill()
    mira.click("#call-mute")
    jonas.see("#call-state", f"{mira.name} is muted")
    assert mira.page.evaluate("tracks.every((track) => !track.enabled || track.readyState === 'ended')")
    mira.click("#call-mute")
    world.revive()
    flows(mira, jonas)
    mira.press("Escape")
    jonas.click(".call-size")
    mira.tell(jonas, "Still there")
    jonas.click("#call-end")
    for tab in mira, jonas:
        is_over(tab, "Still there")
        tab.see(".event", re.compile(r"Video call, \d+:\d\d"))


@pytest.mark.alone
@pytest.mark.slow
def test_a_call_ends_a_recording_and_keeps_it(world):
    mira, jonas = people(world, "mira", "jonas")
    jonas.make_group("Notes")
    playing.record(jonas, 1)
    dial(mira, jonas)
    jonas.see(".call", "Incoming voice call")
    jonas.until("tracks.length > 0 && tracks.every((track) => track.readyState === 'ended')")
    jonas.click(".call-size")
    with jonas.glimpsing(".toast", "until the call is over"):
        jonas.push("Play the voice message")
    jonas.click("#call-end")
    jonas.see_no(".call")
    jonas.see(".tray .sound")


@pytest.mark.alone
def test_strangers_use_only_the_relay_and_each_end_has_its_words(world, relay):
    mira, jonas, ada = people(world, "mira", "jonas", "ada")
    dial(ada, jonas)
    jonas.see(".call", "Incoming voice call")
    review(jonas, "call-voice")
    jonas.click("#call-end")
    is_told(ada, "Your call was declined")
    jonas.open_chat(ada.name)
    is_over(jonas, "You declined a call")

    dial(ada, jonas)
    jonas.page.evaluate("window.refuses = true")
    jonas.click("#call-answer")
    jonas.see(".call", "cannot use the microphone")
    ada.page.evaluate("heldTimers.at(-1)()")
    is_told(ada, "Your call was not answered")
    is_over(jonas, "Missed voice call")
    same([tab.page.evaluate("connections.length") for tab in (ada, jonas)], [0, 0])
    jonas.page.evaluate("window.refuses = false")
    jonas.tell(ada, "Later")

    dial(mira, jonas, "video")
    answer_with_video(mira, jonas)
    for tab in mira, jonas:
        same(candidates(tab, "local"), {"relay"})
        assert not re.search("typ host|typ srflx|raddr [1-9]", tab.page.evaluate("connections[0].localDescription.sdp"))
    dial(ada, jonas)
    is_told(ada, f"{jonas.name} is in another call")
    mira.click("#call-end")
    is_over(jonas, "Video call, ")
    jonas.open_chat(ada.name)
    is_over(jonas, "Missed voice call")

    relay.start(lambda text: text.replace("auth-secret=", "auth-secret=other"))
    dial(mira, jonas)
    jonas.click("#call-answer")
    for tab in mira, jonas:
        is_told(tab, "relay for calls does not work")
        is_over(tab, "The call could not be connected")


@pytest.mark.long
@pytest.mark.alone
def test_strangers_in_two_regions_meet_at_either_relay(relay, world_options, start_cluster, world_of):
    with Relay(world_options, FAR_ADDRESS) as far:
        far.configure()
        world = world_of(start_cluster(1, relay.node_options(), slots=8))
        [europe], [asia] = world.nodes, start_cluster(1, far.node_options(), slots=8).nodes
        regions.link(europe, asia, "asia")
        regions.wait_until_linked([europe, asia])
        [mira], [jonas] = people(world, "mira"), people(world, "jonas", url=world.page_of(asia.url))
        for stopped in None, relay, far:
            for one in relay, far:
                one.start()
            if stopped:
                stopped.stop()
            dial(mira, jonas)
            jonas.click("#call-answer")
            flows(mira, jonas)
            for tab in mira, jonas:
                same(candidates(tab, "local"), {"relay"})
            mira.click("#call-end")
            is_over(jonas, "Voice call, ")


@pytest.mark.long
@pytest.mark.alone
def test_all_devices_ring_and_one_gets_the_call(world):
    mira, jonas = people(world, "mira", "jonas")
    laptop = world.visit(jonas.name, script=WATCH).log_in()
    jonas.add_device(laptop.see(".digits").inner_text())
    laptop.see(".app")
    dial(mira, jonas)
    jonas.see("#call-answer")
    laptop.click("#call-answer")
    jonas.see_no(".call")
    flows(mira, laptop)
    laptop.page.close()
    is_over(mira, "Voice call, ")
    jonas.open_chat(mira.name)
    is_over(jonas, "Voice call, ")


@pytest.mark.long
@pytest.mark.alone
def test_two_calls_that_cross_become_one(world):
    mira, jonas = people(world, "mira", "jonas")
    for tab, other in (mira, jonas), (jonas, mira):
        tab.open_chat(other.name)
        tab.page.evaluate("document.querySelector('.app').home.client.rest()")
    for tab in mira, jonas:
        tab.click("#voice-call")
        tab.see(".call", "Calling…")
    for tab in mira, jonas:
        tab.page.evaluate("document.querySelector('.app').home.client.wake()")
    [rung] = until("a ring", lambda: [tab for tab in (mira, jonas) if tab.find("#call-answer").count()])
    rung.click("#call-answer")
    flows(mira, jonas)


@pytest.mark.long
@pytest.mark.alone
def test_a_call_comes_back_after_a_restart_of_the_relay(world, relay):
    mira, jonas = people(world, "mira", "jonas")
    dial(mira, jonas)
    jonas.click("#call-answer")
    flows(mira, jonas)
    relay.stop()
    jonas.see(".call", "Connecting again…")
    relay.start()
    flows(mira, jonas)
    mira.click("#call-end")
    relay.stop()
    is_over(jonas, "Voice call, ")
    # A relay that is silent refuses nothing, so the time limit may have to end this call.
    for tab in mira, jonas:
        tab.page.evaluate("holdsTimers = false")
    dial(mira, jonas)
    jonas.click("#call-answer")
    for tab in mira, jonas:
        is_told(tab, "relay for calls does not work")


@pytest.mark.long
@pytest.mark.alone
def test_a_push_rings_and_the_terminal_shows_a_line(world):
    mira, jonas = phone_and_friend(world)

    def is_pushed(text):
        until(text, lambda: mira.deliver_push() or any(text in line for line in mira.in_worker("shown()")))

    mira.page.goto(mira.url + "art/icon.svg")
    dial(jonas, mira)
    is_pushed("Incoming voice call")
    mira.page.goto(mira.url)
    mira.see("#call-answer")
    mira.page.goto(mira.url + "art/icon.svg")
    jonas.click("#call-end")
    is_pushed("Missed voice call")

    tom = Terminal(world, "tom", "--register", "--to", jonas.name)
    tom.say("Call me")
    tom.see("✓")
    dial(jonas, tom)
    tom.see("Voice call. To answer")
    jonas.click("#call-end")
    tom.see("Missed voice call")
    assert "newer app" not in (tom.folder / "output").read_text()


@pytest.mark.long
@pytest.mark.alone
def test_the_screens_have_no_barriers_without_a_relay(world):
    tabs = people(world, "mira") + people(world, "layla", locale="ar")
    for tab in tabs:
        tab.page.route("**/v1/calls/relay", lambda route: route.fulfill(json={"iceServers": []}))
    for caller, other in tabs, tabs[::-1]:
        dial(caller, other, "video")
        other.see(".call-hint", "IP")
        review(other, "call-ringing")
        other.click("#call-end")
        caller.see("#call-close")
        review(caller, "call-over")
        caller.click("#call-close")
        dial(caller, other)
        other.click("#call-answer")
        other.see(".call [role=timer]", ":")
        review(other, "call-voice-open")
        other.click("#call-end")
        caller.see_no(".call")
    dial(*tabs, "video")
    answer_with_video(*tabs)
    for tab in tabs:
        review(tab, "call-video")
        tab.click(".call-size")
        review(tab, "call-bar")


@pytest.mark.long
@pytest.mark.alone
def test_a_relay_behind_a_router_works_over_tcp(world, relay):
    relay.start(lambda text: f"{text}external-ip=198.51.100.77/{ADDRESS}\nno-udp\n")
    mira, jonas = people(world, "mira", "jonas")
    dial(mira, jonas, "video")
    answer_with_video(mira, jonas)
    assert "198.51.100.77" in mira.page.evaluate("connections[0].remoteDescription.sdp")
