/**
 * Acceptance tests of the product as users get it. They unpack the archive, start peers with its launcher, and check the
 * effect of every documented configuration key from outside the process.
 */
package io.fluxkeeper.server.acceptance;
