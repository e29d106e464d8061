/// The facts of a run that all checkers judge by.
package final class Scene {
    let journal: Journal
    let options: SimulationOptions
    let people: Population
    let nodes: NodeSet
    let visibility: Visibility

    package init(journal: Journal, options: SimulationOptions, people: Population, nodes: NodeSet) {
        (self.journal, self.options, self.people, self.nodes) = (journal, options, people, nodes)
        visibility = Visibility(people: people)
    }
}

/// A part that compares what the nodes do with the facts of a run.
protocol Checker: Witness {
    var scene: Scene { get }
}

extension Checker {
    var journal: Journal { scene.journal }
    var options: SimulationOptions { scene.options }
    var people: Population { scene.people }
    var nodes: NodeSet { scene.nodes }
    var visibility: Visibility { scene.visibility }
}
