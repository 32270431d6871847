package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.time.Duration;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Checks an ACL that a user has typed, because the ensemble also accepts ACLs that do not have the intended effect. */
final class AclWarnings {
    static final String NOT_ENFORCED =
            "access is unrestricted: this ensemble does not enforce ACLs (setting enforceAcls)";

    /** The write goes ahead without the warning if the settings take longer to read. */
    private static final Duration SETTINGS_WAIT_MAX = Duration.ofSeconds(2);

    private AclWarnings() {}

    /**
     * Returns the ACL as it will be stored, or throws if it looks mistyped.
     *
     * @param path the path of the znode, which need not exist
     */
    static List<Acl> check(String path, List<Acl> acl, BlockingClient service, Console console)
            throws InterruptedException {
        if (acl.stream().allMatch(Acl.OPEN::equals)) {
            return acl;
        }
        FluxkeeperClient client = service.forWrites().withoutRoot();
        if (!service.await(
                isEnforced(client).take(SETTINGS_WAIT_MAX).onErrorComplete().defaultIfEmpty(true))) {
            console.printError("warning: " + NOT_ENFORCED);
        }
        for (Identity who : acl.stream().map(Acl::identity).distinct().toList()) {
            String problem = who.scheme().equals("x509") ? subjectProblem(who.id()) : null;
            if (problem != null) {
                console.printError("warning: " + problem + ", so that ACL entry matches nobody");
            }
        }
        return service.await(service.forWrites().raw().checkAcl(path, acl));
    }

    static Mono<Boolean> isEnforced(FluxkeeperClient client) {
        return client.admin()
                .settings()
                .map(all -> all.settings().stream()
                        .anyMatch(setting -> setting.name().equals("enforceAcls") && setting.value() == 1));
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
