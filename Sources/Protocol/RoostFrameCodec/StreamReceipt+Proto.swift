import RoostCore
import RoostFrames

extension StreamReceipt {
    init(_ proto: Roost_V1_Receipt) throws(WireError) {
        guard let reader = Address(proto.reader) else { throw .malformed("address") }
        guard proto.expired.count <= NumberRuns.runsMax else { throw .malformed("expired: too many runs") }
        var expired = NumberRuns()
        for run in proto.expired {
            guard let run = NumberRuns.Run(from: try WireError.checked(run.from), upTo: try WireError.checked(run.upTo))
            else {
                throw .malformed("expired")
            }
            expired.insert(run)
        }
        self.init(
            reader: reader, key: StreamKey(device: DeviceID(proto.device), stream: StreamID(proto.stream)),
            deliveredUpTo: try WireError.checked(proto.deliveredUpTo),
            readUpTo: try WireError.checked(proto.readUpTo), expired: expired)
    }
}

extension Roost_V1_Receipt {
    init(_ receipt: StreamReceipt) {
        self.init()
        reader = receipt.reader.text
        device = receipt.key.device.rawValue
        stream = receipt.key.stream.rawValue
        deliveredUpTo = receipt.deliveredUpTo.rawValue
        readUpTo = receipt.readUpTo.rawValue
        expired = receipt.expired.runs.map { run in
            var proto = Roost_V1_Run()
            proto.from = run.from.rawValue
            proto.upTo = run.upTo.rawValue
            return proto
        }
    }
}
