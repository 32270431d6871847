package io.fluxkeeper.server.zookeeper.compared;

/** A sequence of client operations that runs identically against each server. */
record Scenario(String name, Play play) {
    /** The steps of the scenario. */
    interface Play {
        void on(ScenarioContext stage) throws Exception;
    }

    @Override
    public String toString() {
        return name;
    }
}
