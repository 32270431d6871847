package io.fluxkeeper.link.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Describes why a file operation failed. For the most common errors, Java's exception message contains only the file
 * name.
 */
public final class FileErrors {

    private FileErrors() {}

    /** Returns why the operation failed, such as "permission denied", without the file name. */
    public static String reason(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof NotDirectoryException) {
            return "not a directory";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "the file exists";
        }
        String reason = failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
        return reason == null ? failure.toString() : reason;
    }

    /** Returns a sentence that names the file and says why it cannot be read. */
    public static String unreadable(Object file, IOException failure) {
        return file + " cannot be read: " + reason(failure);
    }
}
