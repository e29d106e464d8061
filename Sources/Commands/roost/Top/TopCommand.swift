import ArgumentParser
import Glibc
import RoostCore
import RoostOperator
import RoostOverview

/// `roost top`
struct TopCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "top", abstract: "Show the cluster's problems, nodes, traffic and latencies as they change.",
        discussion: "It has the figures of the dashboard. Ctrl-C ends it. Into a file or a pipe it prints one page.")

    @OptionGroup var node: NodeOption
    @Option(help: ArgumentHelp("The time between two pages.", valueName: "seconds"))
    var interval: Double = 2
    @Flag(help: "Print one whole page and exit.")
    var once = false

    func validate() throws {
        guard (0.5...3600).contains(interval) else { throw ValidationError("--interval must be 0.5 to 3600 seconds") }
    }

    func run() async throws {
        var access: OperatorAccess = try await node.find().access
        var page = TopPage(view: try await Overview.fetch(through: access))
        guard !once, isatty(STDOUT_FILENO) == 1 else { return page.lines.forEach(Output.line) }
        var failure: [String] = []
        Output.write("\u{1B}[2J")
        while true {
            draw(failure + page.lines)
            try await Task.sleep(for: .seconds(interval))
            do {
                if !failure.isEmpty { access = try await node.find().access }
                (page, failure) = (TopPage(view: try await Overview.fetch(through: access)), [])
            } catch {
                failure = ["NO ANSWER, so the figures below are old. \("\(error)".prefix { $0 != "\n" })", ""]
            }
        }
    }

    /// It changes no mode of the terminal, so nothing must be restored at the end.
    private func draw(_ lines: [String]) {
        var size = winsize()
        let isKnown: Bool = ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 1 && size.ws_row > 1
        let (width, height): (Int, Int) = isKnown ? (Int(size.ws_col), Int(size.ws_row)) : (80, 24)
        let rows: [Substring] = lines.flatMap { wrapped($0.escapedForTerminal, width: width - 1) }
        Output.write("\u{1B}[H" + rows.prefix(height - 1).map { "\($0)\u{1B}[K\n" }.joined() + "\u{1B}[J")
    }

    private func wrapped(_ line: String, width: Int) -> [Substring] {
        var (rows, rest): ([Substring], Substring) = ([], line[...])
        while rest.count > width {
            let end: String.Index = rest.prefix(width + 1).lastIndex(of: " ") ?? rest.prefix(width).endIndex
            rows.append(rest[..<end])
            rest = rest[end...].drop { $0 == " " }
        }
        return rows + [rest]
    }
}
