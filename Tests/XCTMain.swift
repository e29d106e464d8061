import Testing

/// Starts the Swift tests. Without this file, SwiftPM needs an index of the code, to look for tests of XCTest.
@main enum Main {
    static func main() async {
        // `swift test` also starts the program for XCTest.
        guard CommandLine.arguments.contains("swift-testing") else { return }
        await Testing.__swiftPMEntryPoint() as Never
    }
}
