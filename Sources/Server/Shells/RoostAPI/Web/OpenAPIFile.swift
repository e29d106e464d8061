import COpenAPI
import HTTPTypes
import Hummingbird

/// The description of a port's resources. It is no part of the browser client, so no service worker stores it.
package struct OpenAPIFile: ClientFeature {
    private let resource: WebFileResource

    package static var client: OpenAPIFile { OpenAPIFile(roost_openapi_client()) }
    package static var admin: OpenAPIFile { OpenAPIFile(roost_openapi_admin()) }

    private init(_ text: UnsafePointer<UInt8>) {
        resource = WebFileResource(file: WebFile(path: "openapi.json", content: Array(String(cString: text).utf8)))
    }

    package var routes: [Route] { [Route("/v1/openapi.json", [(.get, read)])] }

    package func read(_ request: Request, _ context: ResourceContext) -> Response { resource.read(request, context) }
}
