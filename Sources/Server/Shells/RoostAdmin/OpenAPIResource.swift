import Hummingbird
import RoostAPI

/// Serves the description of the admin port.
struct OpenAPIResource: AdminFeature {
    func add(to router: Router<ResourceContext>) {
        let file: OpenAPIFile = OpenAPIFile.admin
        router.get("/admin/v1/openapi.json") { request, context -> Response in file.read(request, context) }
    }
}
