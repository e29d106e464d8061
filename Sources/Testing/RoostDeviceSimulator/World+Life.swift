import RoostCore

/// What happens to a person over the years, while others write to them.
extension World {
    mutating func live(backups: [[[UInt8]: [UInt8]]]) {
        settle()
        guard unfinished == nil, let device = anyDevice() else { return }
        let user = devices[device].user
        let own = devices.indices.filter { devices[$0].user == user && !devices[$0].isDoomed }
        switch random.below(6) {
        case 0, 1:
            guard devices.count < 7 else { return }
            log("\(user) loses all devices")
            for lost in own { leave(lost) }
            writeSome(to: user)
            // An author who is away gets receipts and reports in one backlog.
            let author = chance(50) ? anyDevice() : nil
            if let author { leave(author) }
            let new = beginIdentity(of: user)
            for _ in 0..<random.below(60) { step() }
            writeSome(to: user)
            run(for: .seconds(2))
            look(at: new)
            if let author { comeBack(author) }
        case 2:
            guard devices.count < 7, own.count < 3 else { return }
            log("\(user) links a device that gets what waits for the others")
            for away in own { leave(away) }
            writeSome(to: user)
            comeBack(device)
            let new = link(by: device)
            devices[new].isLate = true
            run(for: .seconds(3))
            look(at: new)
            for away in own { comeBack(away) }
        case 3:
            log("\(name(device)) is away for weeks")
            leave(device)
            writeSome(to: user)
            run(for: .seconds(UInt64(World.lifetime) + 3))
            ledger.hasWeeksAway = true
            skip(hours: UInt64(7 + random.below(21)) * 24)
            comeBack(device)
        case 4:
            guard device < backups.count, let other = anyDevice(where: { $0.user != user }) else { return }
            let to = Address(devices[other].user)
            writeNext(from: device, to: to)
            settle()
            // A backup with an unsent text sends it again.
            guard unfinished == nil else { return }
            let backup = devices[device].database.records
            writeNext(from: device, to: to)
            settle()
            guard unfinished == nil else { return }
            restore(device, records: backup)
            writeNext(from: device, to: to)
        default:
            guard user != devices[0].user, !ledger.members.contains(user) || leaveGroup(user) else { return }
            for away in own { leave(away) }
            writeSome(to: user)
            deleteAccount(of: user)
        }
    }

    private mutating func leaveGroup(_ user: UserName) -> Bool {
        let admin = devices[0].user
        if let by = anyDevice(where: { $0.user == admin }) { expel(user, by: by) }
        return !ledger.members.contains(user)
    }

    /// Other people write to a person, some of it disappearing.
    private mutating func writeSome(to user: UserName) {
        for _ in 0...random.below(3) {
            guard let writer = anyDevice(where: { $0.user != user }) else { return }
            let isDirect = chance(65)
            writeNext(from: writer, to: isDirect ? Address(user) : World.group, disappears: isDirect && chance(30))
        }
        run(for: max(nodes.silenceMax, .seconds(1)))
    }

    private mutating func writeNext(from device: Int, to address: Address, disappears: Bool = false) {
        write("life \(ledger.texts.count) \(random.next())", from: device, to: address, disappears: disappears)
    }
}
