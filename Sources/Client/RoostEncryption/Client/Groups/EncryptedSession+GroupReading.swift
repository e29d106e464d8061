import RoostCore

/// Handles the events and messages of each group in their order.
extension EncryptedSession {
    private static let listsMax = 2000

    /// A group has changed. Acknowledge the event after the transaction.
    public mutating func takeNews(_ news: GroupNews, now: WallTime, random: inout some Randomness) -> [Action] {
        enqueue(.news(news), now: now)
        pump(now: now, random: &random)
        return finish()
    }

    mutating func receiveFromGroup(_ incoming: Incoming, now: WallTime) {
        if incoming.body == GroupBody.devicesChanged {
            // The keys of people who enter the list later are fetched anyway.
            guard keys.members(of: incoming.place.to)?.members.contains(incoming.place.from) == true else { return }
            return expectNewKeys(of: incoming.place.from)
        }
        do throws(Refused) {
            if incoming.body.first == PersonBody.format, ReturnWarning(body: incoming.body) == nil {
                guard try PersonBody(incoming.body).slots.contains(where: { $0.device == keys.own.device }) else {
                    return
                }
            }
            enqueue(.message(incoming), now: now)
        } catch {
            count(error.code)
        }
    }

    // MARK: Order

    private mutating func enqueue(_ kind: GroupItem.Kind, now: WallTime) {
        let item = GroupItem(id: takeID(), kind: kind)
        if groupItems[item.group] == nil, handle(item, now: now, mayWait: true) { return }
        groupItems[item.group, default: []].append(item)
        changes.insert(.groupItem(item.id))
        // The chains for a backlog are fetched side by side.
        _ = awaitAuthor(of: item)
        if groupItems.values.reduce(0, { $0 + $1.count }) > GroupItem.countMax {
            handleItems(of: item.group, now: now, mayWait: false)
        }
    }

    /// Handles the items that need not wait any longer.
    mutating func handleGroupItems(now: WallTime) {
        for group in groupItems.keys.sorted() { handleItems(of: group, now: now, mayWait: true) }
    }

    /// `mayWait` concerns only the first item.
    private mutating func handleItems(of group: Address, now: WallTime, mayWait: Bool) {
        let items = groupItems[group] ?? []
        var done = 0
        while done < items.count, handle(items[done], now: now, mayWait: mayWait || done > 0) {
            changes.insert(.groupItem(items[done].id))
            done += 1
        }
        if done > 0 { groupItems[group] = done < items.count ? Array(items[done...]) : nil }
    }

    private mutating func awaitAuthor(of item: GroupItem) -> Bool {
        guard let author = item.author, !isFormer(author),
            people[author.user]?.hasNewKeys == true || keys[author.user].chain.keys(of: author.device) == nil
        else { return false }
        return awaitKeys(of: author.user, for: item.id)
    }

    /// Returns `false` if the item has to wait.
    private mutating func handle(_ item: GroupItem, now: WallTime, mayWait: Bool) -> Bool {
        // A list that is on its way must not undo later events.
        if mayWait, awaitAuthor(of: item) || link.groups.fetching.contains(item.group) { return false }
        switch item.kind {
        case .news(let news):
            return apply(news, now: now) || !mayWait || !awaitList(of: item.group, for: item.id, now: now)
        case .message(let incoming):
            if mayWait, keys.members(of: item.group) == nil, awaitList(of: item.group, for: item.id, now: now) {
                return false
            }
            if let warning = ReturnWarning(body: incoming.body) {
                take(warning, from: incoming.place.from, in: item.group)
            } else {
                open(incoming, now: now, mayFetch: false)
            }
            return true
        }
    }

    // MARK: Messages

    /// Reads a message to single devices. It is never repaired: the repair of the next message brings the sender key.
    mutating func openSlot(_ incoming: Incoming, now: WallTime, hasWaited: Bool) {
        let group = incoming.place.to
        do throws(Refused) {
            switch try keys.open(incoming.body, route: incoming.route, hasWaited: hasWaited, now: now).content {
            case .groupKeys(let sent):
                apply(GroupKeys(keys: sent.keys.filter { $0.group == group }), from: incoming.writer, now: now)
            case .resend(let ids): resend(ids, to: incoming.writer, in: group, now: now)
            case .resent(let id, let json, let to):
                replace(id, json, to: to, from: incoming.place.from, in: group, now: now)
            default: break
            }
        } catch {
            // The group goes on while an identity waits for the person. Its author may be gone before a repair.
            let writer: Reader = incoming.writer
            let isUnknown: Bool = error.code == .device && !keys[writer.user].chain.names(writer.device)
            if isUnknown, awaitsIdentity(of: writer.user) { keep(incoming, as: nil) } else { count(error.code) }
        }
    }

    /// Saves sender keys, and opens the messages that waited for them.
    mutating func apply(_ groupKeys: GroupKeys, from writer: Reader, now: WallTime) {
        keys.apply(groupKeys, from: writer.user, writer.device)
        if writer.user == user, !groupKeys.lists.isEmpty {
            lists = Array((lists + groupKeys.lists).suffix(EncryptedSession.listsMax))
            changes.insert(.lists)
            link.groups.followed.formUnion(groupKeys.lists.map(\.group))
        }
        let groups = Set(groupKeys.keys.map(\.group))
        for waiting in unread where groups.contains(waiting.incoming.place.to) {
            guard keys.hasSenderKey(for: waiting.incoming.body, route: waiting.incoming.route) else { continue }
            openAgain(waiting, now: now)
        }
    }

    /// In a group, the person is only told.
    mutating func compareGroup(_ opened: KeyStore.Opened, _ place: Incoming.Place, now: WallTime) {
        switch opened.agreement {
        case .same, .older: break
        case .hidden:
            if let list = keys.members(of: place.to), opened.view.other > list.version {
                link.groups.expectEvent(after: list, until: now + GroupLookups.Lag.timeout)
                link.groups.lags[place.to]?.witness = place.from
            } else {
                link.groups.claims[place.from] = GroupLookups.Claim(group: place.to, length: opened.view.own)
                expectNewKeys(of: place.from)
            }
        case .fork: tell(.membersDiffer(place.to, place.from))
        }
    }
}
