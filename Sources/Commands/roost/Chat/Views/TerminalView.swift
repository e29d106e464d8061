import Dispatch
import Foundation
import Glibc
import RoostClient
import RoostCore

/// A full-screen view: history on top, then the status line, then the line being typed.
final class TerminalView: ChatView {
    let isInteractive = true
    let inputs: AsyncStream<ChatInput>
    private let entered: AsyncStream<ChatInput>.Continuation
    private var editor = LineEditor()
    private var lines: [ChatLine] = []
    private var status = ChatStatus(user: "")
    /// How many rows the user has scrolled up.
    private var scrolled = 0
    private var isDrawDue = false
    private let former: termios
    private var sources: [any DispatchSourceSignal] = []
    private var isClosed = false

    private static let linesMax = 2000

    init() throws {
        (inputs, entered) = AsyncStream.makeStream()
        var settings = termios()
        guard tcgetattr(STDIN_FILENO, &settings) == 0 else { throw ChatFailure("cannot set up the terminal") }
        former = settings
        cfmakeraw(&settings)
        tcsetattr(STDIN_FILENO, TCSANOW, &settings)
        write("\u{1B}[?1049h")
        for number in [SIGWINCH, SIGTERM, SIGHUP] {
            signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(signal: number)
            source.setEventHandler { @Sendable [self] in
                if number == SIGWINCH { Task { await redraw() } } else { entered.yield(.quit) }
            }
            source.resume()
            sources.append(source)
        }
        let (keys, pressed) = AsyncStream.makeStream(of: [UInt8].self)
        Thread.detachNewThread { @Sendable in
            var bytes = [UInt8](repeating: 0, count: 1024)
            while case let count = read(STDIN_FILENO, &bytes, bytes.count), count > 0 {
                pressed.yield(Array(bytes[..<count]))
            }
            pressed.finish()
        }
        Task {
            for await bytes in keys { handle(bytes) }
            entered.yield(.quit)
        }
    }

    func add(_ line: ChatLine) {
        // A message that could not be decrypted at first replaces its placeholder.
        if case .message(let new) = line { lines.removeAll { $0.shown?.message.id == new.message.id } }
        lines.append(line)
        if lines.count > Self.linesMax { lines.removeFirst() }
        if scrolled > 0 { scrolled += rows(of: line).count }
        redraw()
    }

    func update(_ new: ShownMessage) {
        updateAll { shown in
            if shown.message.id == new.message.id { shown = new }
            if shown.quoted?.id == new.message.id { shown.quoted = new.message }
        }
    }

    func remove(_ messages: Set<RoostClient.Message.ID>) {
        lines.removeAll { $0.shown.map { messages.contains($0.message.id) } ?? false }
        updateAll { if let quoted = $0.quoted, messages.contains(quoted.id) { $0.quoted = nil } }
    }

    func show(_ status: ChatStatus) {
        self.status = status
        redraw()
    }

    func expectPassword() {
        editor.isSecret = true
        redraw()
    }

    func close() {
        guard !isClosed else { return }
        isClosed = true
        write("\u{1B}[?1049l")
        var former = former
        tcsetattr(STDIN_FILENO, TCSADRAIN, &former)
    }

    private func updateAll(_ change: (inout ShownMessage) -> Void) {
        for index in lines.indices { lines[index].update(change) }
        redraw()
    }

    private func handle(_ keys: [UInt8]) {
        let before = editor.text
        for input in editor.handle(keys) {
            if case .scroll(let pages) = input {
                scrolled = max(0, scrolled + pages * (size.rows - 3))
            } else {
                scrolled = 0
                entered.yield(input)
            }
        }
        // A command is not a message, so it shows no typing notice.
        if editor.text != before, !editor.text.isEmpty, editor.text.first != "/" { entered.yield(.typing) }
        redraw()
    }

    private var size: (rows: Int, columns: Int) {
        var size = winsize()
        _ = ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size)
        return (max(4, Int(size.ws_row)), max(20, Int(size.ws_col)))
    }

    /// Draws soon, once for a burst of changes.
    private func redraw() {
        guard !isDrawDue else { return }
        isDrawDue = true
        _ = Task {
            try await Task.sleep(for: .milliseconds(10))
            isDrawDue = false
            if !isClosed { draw() }
        }
    }

    private func draw() {
        let (rows, columns) = size
        var shown: [String] = []
        for line in lines.reversed() {
            shown = self.rows(of: line) + shown
            if shown.count >= rows - 2 + scrolled { break }
        }
        scrolled = min(scrolled, max(0, shown.count - (rows - 2)))
        shown = Array(shown.dropLast(scrolled).suffix(rows - 2))
        var output = "\u{1B}[?25l\u{1B}[H"
        for row in 0..<(rows - 2) {
            output += "\u{1B}[K" + (row < shown.count ? shown[row] : "") + "\r\n"
        }
        let bar = wrap((scrolled > 0 ? "↓ Page Down · " : "") + status.text.escapedForTerminal, columns).first ?? ""
        output += "\u{1B}[7m\u{1B}[K\(bar)\u{1B}[0m\r\n\u{1B}[K"
        let (visible, column) = editor.isSecret ? ("password: ", 10) : visibleInput(columns - 3)
        output += "> \(visible)\u{1B}[\(rows);\(column + 3)H\u{1B}[?25h"
        write(output)
    }

    private func rows(of line: ChatLine) -> [String] {
        let text =
            switch line {
            case .message(let shown): shown.fullText
            case .found(let shown): "| \(shown.fullText)"
            case .note(let text, let time): "\(time.words) * \(text)"
            }
        return wrap(text.escapedForTerminal, size.columns)
    }

    /// The part of the line being typed that fits on the screen, and the column of the cursor in it.
    private func visibleInput(_ columns: Int) -> (String, Int) {
        var start = editor.cursor
        var before = 0
        while start > 0, before + width(editor.text[start - 1]) <= columns {
            start -= 1
            before += width(editor.text[start])
        }
        var end = editor.cursor
        var used = before
        while end < editor.text.count, used + width(editor.text[end]) <= columns {
            used += width(editor.text[end])
            end += 1
        }
        return (String(editor.text[start..<end]), before)
    }

    private func wrap(_ text: String, _ columns: Int) -> [String] {
        var rows = [""]
        var used = 0
        for character in text {
            let width = width(character)
            if used + width > columns {
                // A short word moves to the next row as a whole.
                let word = character == " " ? [] : Array(rows[rows.count - 1].reversed().prefix { $0 != " " })
                let moved = word.count <= columns / 4 ? String(word.reversed()) : ""
                rows[rows.count - 1].removeLast(moved.count)
                rows.append("    " + moved)
                used = moved.reduce(4) { $0 + self.width($1) }
                if character == " " { continue }
            }
            rows[rows.count - 1].append(character)
            used += width
        }
        return rows
    }

    /// The columns that a character takes: none for combining characters, two for ideographs and emoji.
    private func width(_ character: Character) -> Int {
        character.unicodeScalars.map { scalar in
            switch scalar.properties.generalCategory {
            case .nonspacingMark, .enclosingMark, .format, .control: 0
            default: TerminalView.wide.contains { $0.contains(scalar.value) } ? 2 : 1
            }
        }.max() ?? 0
    }

    /// Unicode's East Asian wide ranges and the emoji, approximately.
    private static let wide: [ClosedRange<UInt32>] = [
        0x1100...0x115F, 0x2E80...0x303E, 0x3041...0xA4CF, 0xAC00...0xD7A3, 0xF900...0xFAFF, 0xFE30...0xFE6F,
        0xFF00...0xFF60, 0xFFE0...0xFFE6, 0x1F300...0x1F64F, 0x1F680...0x1F6FF, 0x1F900...0x1F9FF, 0x20000...0x3FFFD,
    ]

    private func write(_ text: String) {
        Output.write(text)
    }
}
