import ArgumentParser
import RoostAdmin
import RoostOperator

/// `roost node undrain`
struct UndrainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "undrain", abstract: "Let a drained node take clients again.",
        discussion: "Clients that have left stay where they are until they next connect.")

    @ParentCommand var parent: NodeCommand
    @OptionGroup var target: DrainTarget
    @Flag(help: "Print JSON.")
    var json: Bool = false

    func run() async throws {
        let asked: NodeOption = parent.asked(target.node)
        let before: DrainReport = try await target.report(from: asked)
        let after: DrainReport = try await asked.post("/admin/v1/undrain", ["node": before.node], as: DrainReport.self)
        if json { return Output.line(try JSONLine.text("result", after)) }
        print(before.isOpen ? "\(after.node) was not drained." : "\(after.node) takes clients again.")
    }
}
