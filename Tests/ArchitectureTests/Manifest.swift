/// The targets in `Package.swift`, parsed from its text: asking SwiftPM would start a second SwiftPM during the tests.
struct Manifest {
    struct Target: Equatable {
        enum Kind { case swift, c, tests }

        let kind: Kind
        /// The path from the root. Its last part is the name, unless the manifest gives a `path:`.
        let directory: String
        let name: String
        /// Targets of this package, including the system libraries.
        var needs: Set<String> = []
        /// Products of other packages.
        var products: Set<String> = []
    }

    static let ofRepository: Manifest = {
        do {
            return Manifest(try Repository.text("Package.swift"))
        } catch {
            preconditionFailure("Package.swift cannot be read: \(error)")
        }
    }()

    private(set) var targets: [Target] = []

    init(_ text: String) {
        var products: [Substring: String] = [:]
        for match in text.matches(of: /let (\w+): Target\.Dependency = \.product\(\s*name: "([^"]+)"/) {
            products[match.output.1] = String(match.output.2)
        }
        // Each declaration begins a line, with the indentation of the list of targets.
        let declarations = text.matches(of: /\n {8}(library|program|tests|system|\.target)\(\s*(?:name: )?"([^"]+)"/)
        for match in declarations {
            let (_, function, folder) = match.output
            let arguments = Manifest.enclosed(text[match.range.upperBound...])
            let path = arguments.firstMatch(of: /path: "([^"]+)"/).map { String($0.output.1) }
            var target = Target(
                kind: function == "tests" ? .tests : function == "system" || function == ".target" ? .c : .swift,
                directory: path ?? "\(function == "tests" ? "Tests" : "Sources")/\(folder)",
                name: String(folder.split(separator: "/").last ?? ""))
            let list = arguments.prefixMatch(of: /,\s*\[/).map { Manifest.enclosed(arguments[$0.range.upperBound...]) }
            for item in (list ?? "").matches(of: /\.target\(name: "([^"]+)"[^)]*\)\)|"([^"]+)"|(\w+)/) {
                if let name = item.output.1 ?? item.output.2 { target.needs.insert(String(name)) }
                if let variable = item.output.3 { target.products.insert(products[variable] ?? "?\(variable)") }
            }
            targets.append(target)
        }
    }

    subscript(name: String) -> Target? {
        targets.first { $0.name == name }
    }

    /// The text up to the bracket that closes the one before it.
    private static func enclosed(_ text: Substring) -> Substring {
        var depth = 1
        return text.prefix { character in
            if character == "(" || character == "[" { depth += 1 }
            if character == ")" || character == "]" { depth -= 1 }
            return depth > 0
        }
    }
}
