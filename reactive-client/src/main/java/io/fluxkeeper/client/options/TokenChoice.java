package io.fluxkeeper.client.options;

import io.fluxkeeper.link.tls.PinnedLogin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The one token or secret that a command uses. At most one component is set.
 *
 * @param login an application's token or the ensemble's secret
 * @param unpinned supplies a token that names no CA: a peer's {@code operator.token}, or {@code NAME:TOKEN}
 */
public record TokenChoice(
        @Nullable PinnedLogin login, @Nullable Supplier<String> unpinned) {
    /** Excludes a damaged application's token and a secret, which must not be sent to an unverified peer. */
    private static final Pattern UNPINNED = Pattern.compile("[^:\\n]*(:[^:\\n]*)?");

    /**
     * Loads the file that the options or a context name. The environment applies only if they name none, and there a
     * token wins, because it has fewer rights. An empty path stands for no file.
     *
     * @throws IllegalArgumentException if both files are named, or the chosen one is unusable
     */
    public static TokenChoice of(@Nullable Path tokenFile, @Nullable Path secret, Map<String, String> environment) {
        if (tokenFile == null && secret == null) {
            if (!environment.getOrDefault(PinnedLogin.TOKEN_VARIABLE, "").isEmpty()) {
                return new TokenChoice(PinnedLogin.ofEnvironment(environment), null);
            }
            Path token = Path.of(environment.getOrDefault(PinnedLogin.TOKEN_FILE_VARIABLE, ""));
            return isNamed(token)
                    ? ofTokenFile(token)
                    : of(null, Path.of(environment.getOrDefault(Context.SECRET_VARIABLE, "")), environment);
        }
        if (secret != null && isNamed(secret)) {
            if (tokenFile != null && isNamed(tokenFile)) {
                throw new IllegalArgumentException("pass --secret or --token-file, but not both");
            }
            return new TokenChoice(PinnedLogin.ofSecret(secret), null);
        }
        return tokenFile != null && isNamed(tokenFile) ? ofTokenFile(tokenFile) : new TokenChoice(null, null);
    }

    private static boolean isNamed(Path file) {
        return !file.toString().isEmpty();
    }

    private static TokenChoice ofTokenFile(Path file) {
        String first = PinnedLogin.readToken(file);
        if (!UNPINNED.matcher(first).matches()) {
            return new TokenChoice(PinnedLogin.ofTokenFile(file, first), null);
        }
        // A pipe, such as a shell's process substitution, can be read only once.
        return new TokenChoice(null, Files.isRegularFile(file) ? () -> readUnpinned(file) : () -> first);
    }

    private static String readUnpinned(Path file) {
        String token = PinnedLogin.readToken(file);
        if (!UNPINNED.matcher(token).matches()) {
            throw new IllegalArgumentException(file + " now holds another kind of token; run the command again");
        }
        return token;
    }
}
