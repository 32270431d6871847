package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.function.Predicate;

/**
 * Detects cross-site requests (CSRF). A browser sends the user's client certificate even with a request that another
 * site triggers, so the certificate must not authenticate such a request. Web pages cannot change the headers that this
 * class reads.
 */
final class CrossSiteRequests {
    private CrossSiteRequests() {}

    /**
     * Whether a page of another origin sent the request.
     *
     * @param isOwnHost whether a host name or address belongs to this peer. This check stops DNS rebinding, in which an
     *     attacker points a domain at this peer so that the attacker's page appears to have the same origin
     */
    static boolean isCrossSite(HttpHeaders headers, Predicate<String> isOwnHost) {
        String site = headers.get("Sec-Fetch-Site");
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        String referer = headers.get(HttpHeaderNames.REFERER);
        if (site == null && origin == null && referer == null) {
            return false; // not sent by a web page
        }
        String own = "https://" + headers.get(HttpHeaderNames.HOST, "");
        boolean sameOrigin = (site == null || site.equals("same-origin") || site.equals("none"))
                && (origin == null || origin.equalsIgnoreCase(own))
                && (referer == null || referer.regionMatches(true, 0, own + "/", 0, own.length() + 1));
        return !sameOrigin || !namesOwnHost(own, isOwnHost);
    }

    private static boolean namesOwnHost(String origin, Predicate<String> isOwnHost) {
        try {
            String host = new URI(origin).getHost();
            return host != null && isOwnHost.test(host);
        } catch (URISyntaxException malformed) {
            return false;
        }
    }
}
