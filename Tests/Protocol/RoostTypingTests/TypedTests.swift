import Foundation
import RoostConnection
import RoostCore
import RoostTyping
import Testing

/// The table that the browser is tested against too.
@Suite struct TypedTests {
    struct Row<Value: Decodable>: Decodable {
        let typed: String
        let read: Value?
    }

    struct Table: Decodable {
        let name, email, mobile, kind, fileName: [Row<String>]
        let names, links: [Row<[String]>]
    }

    let table: Table

    init() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../Vectors/typed.json")
        table = try JSONDecoder().decode(Table.self, from: Data(contentsOf: file))
    }

    @Test func `names, addresses and numbers are read as the table says`() {
        for row in table.name { #expect(Typed.name(row.typed)?.text == row.read, "\(row.typed)") }
        for row in table.names { #expect(Typed.names(row.typed) == row.read, "\(row.typed)") }
        for row in table.email { #expect(Typed.email(row.typed)?.text == row.read, "\(row.typed)") }
        for row in table.mobile { #expect(Typed.mobile(row.typed)?.text == row.read, "\(row.typed)") }
        for row in table.kind { #expect(Typed.kind(of: row.typed).rawValue == row.read, "\(row.typed)") }
    }

    @Test func `links and file names are read as the table says`() {
        for row in table.links { #expect(Typed.links(in: row.typed) == row.read, "\(row.typed)") }
        for row in table.fileName { #expect(LocalName(row.typed).description == row.read, "\(row.typed)") }
    }
}
