import { Refusal } from "../api/api.js";

/** @typedef {{ api: import("../api/api.js").Api, client: import("../session/client.js").Client }} Home */

/** @param {Home} home @returns {Promise<RTCIceServer[]>} */
export async function relayOf({ api }) {
    try {
        return (await api.get("calls/relay")).iceServers;
    } catch (error) {
        // An older node has no relay. No other failure may turn a call into a direct one.
        if (error instanceof Refusal && error.code === "NOT_FOUND") return [];
        throw error;
    }
}

/** @param {Home} home @param {string} name */
export const isContact = async ({ api, client }, name) =>
    client.trust.verified.includes(name) || (await api.get("contacts")).contacts.includes(name);

/**
 * How a call travels. Only contacts learn this device's address, unless there is no relay: the screen then says so.
 *
 * @param {Home} home
 * @param {string} name
 * @returns {Promise<{ configuration: RTCConfiguration, showsAddress: boolean }>}
 */
export async function findPath(home, name) {
    const [iceServers, isKnown] = await Promise.all([relayOf(home), isContact(home, name)]);
    const iceTransportPolicy = isKnown || iceServers.length === 0 ? "all" : "relay";
    return {
        configuration: { iceServers, iceTransportPolicy, bundlePolicy: "max-bundle" },
        showsAddress: !isKnown && iceServers.length === 0,
    };
}
