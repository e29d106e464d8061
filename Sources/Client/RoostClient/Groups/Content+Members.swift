import RoostEncryption

extension Content {
    /// Whether a member may send it where only admins write. `Tests/Vectors/members.json` has the cases.
    package var isOpenToMembers: Bool {
        switch self {
        case .reaction(_, let text): Reaction.isVote(text) || Reaction.isOneEmoji(text.unicodeScalars.map(\.value))
        case .deletion, .answer, .groupKeys, .resend, .resent, .secondTurn, .fileRequest, .fileAnswer: true
        case .wantedFiles, .suppliedFiles: true
        default: false
        }
    }
}

/// The forms of a reaction. A single character is no limit: joiners can make one of any length.
private enum Reaction {
    private static let joiner: UInt32 = 0x200D
    private static let emojiStyle: UInt32 = 0xFE0F
    private static let flagLetters: ClosedRange<UInt32> = 0x1F1E6...0x1F1FF
    private static let skinTones: ClosedRange<UInt32> = 0x1F3FB...0x1F3FF
    private static let tags: ClosedRange<UInt32> = 0xE0030...0xE007F
    /// These blocks count whole, so that systems agree on emoji that only one of them knows.
    private static let pictures: ClosedRange<UInt32> = 0x1F300...0x1FAFF

    /// An empty text counts too.
    static func isVote(_ text: String) -> Bool {
        RoostClient.Poll.numbers.filter { text.utf8.contains($0.utf8) }.joined().utf8.elementsEqual(text.utf8)
    }

    static func isOneEmoji(_ codes: [UInt32]) -> Bool {
        let rest: [UInt32] = Array(codes.dropFirst())
        if rest == [emojiStyle, 0x20E3] { return "#*0".unicodeScalars.contains { $0.value == codes[0] } }
        if codes.contains(where: flagLetters.contains) {
            return codes.count == 2 && codes.allSatisfy(flagLetters.contains)
        }
        if codes.first == 0x1F3F4, rest.count <= 7, rest.allSatisfy(tags.contains) { return true }
        let parts: [ArraySlice<UInt32>] = codes.split(separator: joiner, omittingEmptySubsequences: false)
        return parts.count <= 4 && parts.allSatisfy(isPicture)
    }

    private static func isPicture(_ codes: ArraySlice<UInt32>) -> Bool {
        guard let first = codes.first, first > 0x7F, codes.count <= 2 else { return false }
        let isEmoji: Bool = pictures.contains(first) || Unicode.Scalar(first)?.properties.isEmoji == true
        return isEmoji && codes.dropFirst().allSatisfy { $0 == emojiStyle || skinTones.contains($0) }
    }
}
