import Testing

/// The suites run one after another, because each starts its own cluster and the machine may have only two cores.
/// Several processes can each run some of them: they share no port, host or file.
///
/// No test judges speed. The time limit, like `hangSeconds`, only ends a test that hangs.
@Suite(.serialized, .timeLimit(.minutes(15))) struct ClusterProcessTests {}
