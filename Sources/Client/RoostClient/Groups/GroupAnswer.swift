/// A group as the nodes show it.
struct GroupAnswer: Decodable {
    struct Member: Decodable {
        let user: String
        let admin: Bool
        let since: String
    }
    let group: String
    let version: String
    let name: String
    let avatar: String
    let hasLink: Bool
    let members: [Member]
    let invited: [String]?
    /// `nil` if the answer has no settings.
    let description: String?
    let writers: Writers?

    var admins: Set<String> { Set(members.filter(\.admin).map(\.user)) }
}
