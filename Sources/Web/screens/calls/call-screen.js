import { duration } from "../../calls/lines.js";
import { playTone } from "../../calls/tones.js";
import { egg, fill, icon, make, refill, tool } from "../../elements/make.js";
import { t } from "../../languages/text.js";
import { go } from "../../wording/route.js";
import { explain } from "../../wording/words.js";
import { loadStyle } from "../styles.js";

await loadStyle("calls");

/** @typedef {import("../../calls/call.js").Call} Call */

/** The window of a call, or a bar above the chats. */
export class CallScreen {
    #dialog = make("dialog", { class: "call", "aria-labelledby": "call-title", "aria-describedby": "call-state" });
    #sound = make("audio", { autoplay: true });
    #far = make("video", { class: "call-far", autoplay: true, playsinline: true, "aria-hidden": true });
    #near = make("video", { class: "call-near", autoplay: true, playsinline: true, "aria-hidden": true });
    #title = make("h2", { id: "call-title", dir: "auto", tabindex: -1, autofocus: true });
    #state = make("p", { id: "call-state", role: "status" });
    #time = make("p", { role: "timer", dir: "ltr" });
    #hint = make("p", { class: "call-hint", role: "alert" });
    #face = make("div", { class: "call-face" });
    #buttons = make("div", { class: "call-buttons" });
    #size = tool("down", "", { class: "call-size", click: () => this.resize(!this.#isSmall) });
    #isSmall = false;
    /** The chat opens only when the window goes, because drawing it would delay the first picture. */
    #leadsToChat = false;
    #phase = "";
    #drawn = "";
    /** @type {(() => void) | undefined} */
    #stopTone;
    #ticks = setInterval(() => this.#draw(), 500);
    /** A phone that locks its screen may end the call. */
    #awake = /** @type {any} */ (navigator).wakeLock?.request("screen").catch(() => {});
    #home;

    /** @param {import("../home/home.js").Home} home @param {Call} call */
    constructor(home, call) {
        this.#home = home;
        this.call = call;
        this.#far.muted = true;
        this.#near.muted = true;
        // Escape and a phone's back key never hang up.
        const close = () => this.#dialog.open || (call.isOver ? this.remove() : this.resize(true));
        document.body.append(fill(this.#dialog, { close }, this.#sound, this.#far, this.#near, this.#size, this.#face,
            make("div", { class: "call-words" }, this.#title, this.#state, this.#time), this.#hint, this.#buttons));
        call.addEventListener("change", () => this.#draw());
        this.resize(false);
    }

    /** @param {boolean} isSmall */
    resize(isSmall) {
        this.#isSmall = isSmall;
        if (isSmall) this.#openChat();
        const label = isSmall ? t("Show the call") : t("Show the chats");
        fill(this.#size, { title: label, "aria-label": label });
        this.#dialog.classList.toggle("call-bar", isSmall);
        this.#dialog.close();
        if (isSmall) this.#dialog.show();
        else this.#dialog.showModal();
        this.#draw();
    }

    remove() {
        this.#dialog.close();
        this.#dialog.remove();
        this.#openChat();
    }

    #openChat() {
        if (this.#leadsToChat && !this.#home.isClosed) go("chat", this.call.chat);
        this.#leadsToChat = false;
    }

    #draw() {
        const { call } = this;
        if (this.#home.isClosed) call.leave();
        if (call.phase !== this.#phase) this.#enterPhase();
        if (!this.#dialog.isConnected) return;
        const name = this.#home.titleOf(call.chat);
        const [peer, capture] = call.isOver ? [] : [call.peer, call.capture];
        if (this.#title.textContent !== name) refill(this.#face, [egg(call.chat, name, "l")]);
        write(this.#title, name);
        write(this.#state, stateOf(call, name));
        write(this.#time, call.phase === "talking" ? duration(call.durationS) : "");
        write(this.#hint, hintOf(call, name));
        play(this.#sound, peer?.tracks.audio);
        play(this.#far, call.isVideo && peer?.other.hasCamera ? peer.tracks.video : undefined);
        play(this.#near, capture?.tracks.video);
        this.#near.classList.toggle("call-mirror", capture?.facing === "user");
        this.#dialog.classList.toggle("call-seen", !this.#far.hidden && !this.#isSmall);
        this.#size.hidden = call.isOver;
        this.#drawButtons();
    }

    #enterPhase() {
        const { phase, reason, chat, isCaller } = this.call;
        this.#phase = phase;
        this.#stopTone?.();
        const isLoud = phase === "calling" || (phase === "ringing" && !this.#home.chats.get(chat)?.isMuted);
        this.#stopTone = isLoud ? playTone(phase) : undefined;
        if (phase !== "over") return;
        clearInterval(this.#ticks);
        void this.#awake?.then((/** @type {any} */ lock) => lock?.release());
        // The line in the chat says enough about these.
        const isPlain = reason === "ended" || (!isCaller && !["relay", "failed", "lost"].includes(reason));
        if (isPlain || this.#home.isClosed) this.remove();
        else if (this.#isSmall) this.resize(false);
    }

    #drawButtons() {
        const { call } = this;
        const { isMuted, wantsCamera, hasSeveralCameras } = call.capture;
        const isRinging = call.phase === "ringing";
        const state = [call.isOver, isRinging, isMuted, wantsCamera, hasSeveralCameras].join();
        if (state === this.#drawn) return;
        this.#drawn = state;
        /** @param {string} id @param {string} symbol @param {string} text @param {() => void} click */
        const button = (id, symbol, text, click, isOff = false) =>
            make("button", { id: `call-${id}`, type: "button", class: isOff && "call-off", click },
                make("span", { class: "call-round" }, icon(symbol)), make("span", { class: "call-label" }, text));
        const answer = () => {
            call.answer();
            if (this.#isSmall) this.resize(false);
            this.#leadsToChat = true;
        };
        const hangUp = () => {
            call.hangUp();
            this.remove();
        };
        const hadFocus = this.#buttons.contains(document.activeElement);
        refill(this.#buttons, call.isOver ? [button("close", "close", t("Close"), () => this.remove())] : [
            !isRinging && button("mute", "mic", isMuted ? t("microphone|Unmute") : t("microphone|Mute"),
                () => call.toggleMute(), isMuted),
            call.isVideo && button("camera", "call-video", wantsCamera ? t("Stop video") : t("Start video"),
                () => call.changeCamera("toggle"), !wantsCamera),
            wantsCamera && hasSeveralCameras
                && button("turn", "again", t("Other camera"), () => call.changeCamera("turn")),
            button("end", "call", isRinging ? t("Decline") : t("Hang up"), hangUp),
            isRinging && button("answer", "call", t("call|Answer"), answer),
        ]);
        if (hadFocus && !this.#buttons.contains(document.activeElement)) this.#title.focus();
    }
}

/** @param {HTMLElement} element @param {string} text A screen reader repeats a text that is set again. */
function write(element, text) {
    if (element.textContent !== text) element.textContent = text;
}

/** @param {HTMLMediaElement} player @param {MediaStreamTrack} [track] */
function play(player, track) {
    player.hidden = !track;
    if (/** @type {MediaStream | null} */ (player.srcObject)?.getTracks()[0] === track) return;
    player.srcObject = track ? new MediaStream([track]) : null;
}

/** @param {Call} call @param {string} name */
function stateOf({ phase, reason, isVideo, peer }, name) {
    switch (phase) {
        case "starting": return t("Starting the call…");
        case "calling": return t("Calling…");
        case "ringing": return isVideo ? t("Incoming video call") : t("Incoming voice call");
        case "connecting": return t("Connecting…");
        case "reconnecting": return t("Connecting again…");
        case "talking": return peer?.other.isMuted ? t("{name} is muted", { name }) : t("Encrypted end to end");
    }
    switch (reason) {
        case "missed": return t("Your call was not answered");
        case "declined": return t("Your call was declined");
        case "busy": return t("{name} is in another call", { name });
        case "lost": return t("The connection was lost");
        default: return t("The call could not be connected");
    }
}

/** @param {Call} call @param {string} name */
function hintOf({ problem, reason, phase, path }, name) {
    const warning = path?.showsAddress && ["calling", "ringing"].includes(phase)
        ? t("{name} is not a contact. This server has no relay, so an answered call shows them your IP address.",
            { name })
        : "";
    if (reason === "relay") return t("The server’s relay for calls does not work. Tell the people who run the server.");
    if (reason === "failed" && path?.configuration.iceServers?.length === 0) {
        return t("Calls between different networks need a relay. Ask the people who run the server for one.");
    }
    const problems = {
        "": "",
        microphone: t("Roost cannot use the microphone. Allow it in the browser’s settings, then try again."),
        camera: t("Roost cannot use the camera. The call goes on without it."),
        held: t("First answer the warning in this chat."),
        noKeys: t("This person has not opened Roost yet."),
    };
    return `${typeof problem === "string" ? problems[problem] : explain(problem)} ${warning}`.trim();
}
