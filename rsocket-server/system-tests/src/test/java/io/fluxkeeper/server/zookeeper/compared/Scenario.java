package io.fluxkeeper.server.zookeeper.compared;

/** What clients do, the same at each server that it is played on. */
record Scenario(String name, Play play) {
    /** Its steps. */
    interface Play {
        void on(Stage stage) throws Exception;
    }

    @Override
    public String toString() {
        return name;
    }
}
