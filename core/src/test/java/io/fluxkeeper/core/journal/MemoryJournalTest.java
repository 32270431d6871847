package io.fluxkeeper.core.journal;

/** Runs the contract on the simulation's in-memory disk, to show that it behaves like a real one. */
class MemoryJournalTest implements JournalContract {
    private final FaultyFiles files = new FaultyFiles();

    @Override
    public FileSystemPort files() {
        return files;
    }
}
