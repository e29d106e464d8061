import Hummingbird

/// The files of the dashboard, and those of the chat, from which it takes styles and parts.
public enum DashboardFiles {
    /// The path of the page. All other files are below it.
    public static let pagePath: String = "/dashboard"

    private static let files: [String: WebFile] = {
        var files: [String: WebFile] = [:]
        for file in WebFile.dashboard + WebFile.all where !["/", WebFile.workerPath].contains(file.path) {
            let isPage: Bool = file.path.hasSuffix(".html")
            for path in isPage ? ["", "/"] : ["/web\(file.path)"] { files[pagePath + path] = file }
        }
        return files
    }()

    /// Answers `GET` and `HEAD`; `nil` if there is no such file.
    public static func respond(to request: Request, at path: String, _ context: ResourceContext) async -> Response? {
        // The first use compresses the files.
        let file: WebFile? = await Task.detached { files[path] }.value
        return file.map { WebFileResource(file: $0).read(request, context) }
    }
}
