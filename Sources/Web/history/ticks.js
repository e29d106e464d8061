/** The progress of a message. Only entries of release 0.2 have `expired`: later ones have a `loss`. */
export const ticks = Object.freeze({ waiting: 0, accepted: 1, sent: 2, delivered: 3, read: 4, expired: 5 });

/** @param {{ tick?: number }} entry */
export const hasTwoTicks = ({ tick }) => tick === ticks.delivered || tick === ticks.read;
