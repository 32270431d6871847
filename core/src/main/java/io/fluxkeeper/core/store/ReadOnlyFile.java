package io.fluxkeeper.core.store;

import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A read-only view of an open file. It never closes the file: on POSIX, closing any descriptor releases the file's
 * lock.
 */
record ReadOnlyFile(FileSystemPort.OpenFile file) implements FileSystemPort.OpenFile {
    @Override
    public byte[] read(long position, int length) throws IOException {
        return file.read(position, length);
    }

    @Override
    public long size() throws IOException {
        return file.size();
    }

    @Override
    public void write(long position, ByteBuffer bytes) throws IOException {
        throw new IOException("the file is open for reading only");
    }

    @Override
    public void truncate(long size) throws IOException {
        throw new IOException("the file is open for reading only");
    }

    @Override
    public void force() {}

    @Override
    public void close() {}
}
