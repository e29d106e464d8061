extension SimulationOptions {
    /// Cuts the safety phase, its load and the delays to a quarter, and halves the faults. No kind is left out.
    public mutating func shorten() {
        let load: [WritableKeyPath<SimulationOptions, Int>] = [
            \.safetySeconds, \.downMilliseconds, \.lifetimeSeconds, \.messages, \.groupMessages, \.memberChanges,
            \.accountOperations, \.contactChanges, \.blocks, \.restrictions, \.erasures, \.handleTakings,
            \.chainChanges, \.hostileClients, \.settingChanges, \.awayMilliseconds, \.latencyMilliseconds,
            \.syncMilliseconds,
        ]
        let faults: [WritableKeyPath<SimulationOptions, Int>] = [
            \.crashes, \.pauses, \.partitions, \.clogs, \.disconnects, \.ringChanges, \.spares, \.slowDisks,
            \.fullDisks, \.clockJumps, \.bitRots, \.ruins, \.drains,
        ]
        for path in load { self[keyPath: path] = (self[keyPath: path] + 3) / 4 }
        for path in faults { self[keyPath: path] = (self[keyPath: path] + 1) / 2 }
        if bitRots + ruins > 0 { passSeconds = (passSeconds + 3) / 4 }
        slots = min(slots, 8)
        plainGossip = 1
    }
}
