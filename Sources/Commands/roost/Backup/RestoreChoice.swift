import ArgumentParser
import RoostBackup
import RoostCore

/// The target has backups from both sides of a setback. Each lacks changes of the other, so the operator chooses.
struct RestoreChoice {
    private let chosen: BackupIndex
    private let earlier: [Stretch]
    private let later: [Stretch]

    /// `nil` if there is no other choice.
    init?(_ chosen: BackupIndex, beside others: [Stretch]) {
        guard !others.isEmpty else { return nil }
        self.chosen = chosen
        earlier = others.filter { $0.index.number < chosen.number }
        later = others.filter { $0.index.number > chosen.number }
    }

    var otherNumbers: [Int] { (earlier + later).map(\.index.number) }

    /// What a restore of the chosen backup does not bring back, although the target has it.
    var omissions: [String] {
        let lost: [String] = earlier.map {
            """
            This restore may lack what the cluster had lost of its changes up to \(Self.reach(of: $0))\
            \(Self.examples(after: [$0])). Repeat the deletions and suspensions from before that time too, \
            or restore --number \($0.index.number) on empty nodes.
            """
        }
        return lost
            + later.map {
                """
                This restore ends before the cluster lost data. It leaves out what happened afterwards, \
                which --number \($0.index.number) has up to \(Self.reach(of: $0)).
                """
            }
    }

    /// Names the choices, and throws.
    func refuse() throws {
        var lines: [String] = [
            "Error: the cluster has lost data that this target may have saved, and then went on. "
                + "No restore can take both. Nothing was changed. Repeat the command with one of:"
        ]
        for other in earlier {
            lines.append(
                "  --number \(other.index.number)  From before a loss. Messages and files are as of "
                    + "\(other.index.time.utcText), and changes of accounts are saved up to \(Self.reach(of: other)). "
                    + "It drops all that happened later: new accounts, and later deletions and suspensions.")
            if other.index.notes?.isWithoutMedia == true {
                lines.append("    That backup has no media: roost backup list shows which earlier ones have files.")
            }
            if other.isDamaged {
                lines.append("    That backup is damaged: add --partial, or take an earlier one of roost backup list.")
            }
        }
        lines.append(
            "  --number \(chosen.number)  As the cluster went on. What it had lost stays lost, so people who were "
                + "disabled or deleted may be back\(Self.examples(after: earlier)).")
        lines.append("With --closed, nobody gets in until you have repeated what your choice lacks.")
        for line in lines { Output.warning(line) }
        throw BackupDisplay.unusable
    }

    private static func examples(after stretches: [Stretch]) -> String {
        BackupReport.examples(Set(stretches.flatMap { $0.setback?.names ?? [] }).sorted())
    }

    private static func reach(of stretch: Stretch) -> String { (stretch.savedAt ?? stretch.index.time).utcText }
}
