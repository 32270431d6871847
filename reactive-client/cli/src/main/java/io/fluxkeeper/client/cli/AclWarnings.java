package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Warns of an ACL that the ensemble accepts, but that does not have the intended effect. */
final class AclWarnings {
    static final String NOT_ENFORCED =
            "access is unrestricted: this ensemble does not enforce ACLs (setting enforceAcls)";

    /** The write goes ahead without the warning if the settings take longer to read. */
    private static final Duration SETTINGS_WAIT_MAX = Duration.ofSeconds(2);

    private static final Pattern NAME_AND_SHA1 = Pattern.compile("[^:]*:[A-Za-z0-9+/]{27}=");

    private AclWarnings() {}

    static void print(List<Acl> acl, BlockingClient service, Console console) throws InterruptedException {
        if (acl.stream().allMatch(Acl.OPEN::equals)) {
            return;
        }
        FluxkeeperClient client = service.forWrites().withoutRoot();
        if (!service.await(
                isEnforced(client).take(SETTINGS_WAIT_MAX).onErrorComplete().defaultIfEmpty(true))) {
            console.printError("warning: " + NOT_ENFORCED);
        }
        for (Identity who : acl.stream().map(Acl::identity).distinct().toList()) {
            String problem = switch (who.scheme()) {
                case Users.SCHEME -> service.await(mayExist(who.id(), client)) ? null : "there is no user " + who.id();
                case "digest" ->
                    NAME_AND_SHA1.matcher(who.id()).matches()
                            ? null
                            : "digest:" + who.id().split(":", 2)[0]
                                    + " is not followed by the Base64 SHA-1 hash of NAME:PASSWORD";
                case "x509" -> subjectProblem(who.id());
                default -> null;
            };
            if (problem != null) {
                console.printError("warning: " + problem + ", so that ACL entry matches nobody");
            }
        }
    }

    static Mono<Boolean> isEnforced(FluxkeeperClient client) {
        return client.admin()
                .settings()
                .map(all -> all.settings().stream()
                        .anyMatch(setting -> setting.name().equals("enforceAcls") && setting.value() == 1));
    }

    /** Only operators may see the users. */
    private static Mono<Boolean> mayExist(String user, FluxkeeperClient client) {
        return client.raw().exists(Users.pathOf(user)).hasElement().onErrorReturn(true);
    }

    /** Peers compare subjects as text, in the form of RFC 2253. */
    private static @Nullable String subjectProblem(String subject) {
        try {
            String exact = new X500Principal(subject).getName();
            return exact.equals(subject) ? null : "the subject " + subject + " must be written as " + exact;
        } catch (IllegalArgumentException malformed) {
            return subject + " is not a certificate subject such as CN=anna,O=Example";
        }
    }
}
