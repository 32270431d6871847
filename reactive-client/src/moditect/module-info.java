// Open, because Jackson and others use reflection. Requires only modules that exist with both Netty 4.1 and 4.2.
open module io.fluxkeeper.client {
    requires transitive com.fasterxml.jackson.databind;
    requires transitive io.fluxkeeper.api;
    requires transitive org.jspecify;
    requires transitive org.reactivestreams;
    requires transitive reactor.core;
    requires static micrometer.commons;
    requires static micrometer.core;
    requires static micrometer.observation;
    requires com.fasterxml.jackson.dataformat.cbor;
    requires io.fluxkeeper.link;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.resolver;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires org.slf4j;
    requires reactor.netty.core;
    requires rsocket.core;
    requires rsocket.transport.netty;

    // For Reactor Netty, RSocket and Netty 4.1, which are automatic modules and cannot require them.
    requires io.netty.handler.proxy;
    requires io.netty.resolver.dns;
    requires io.netty.transport.epoll.linux.x86_64;
    requires java.naming;
    requires jdk.unsupported;

    exports io.fluxkeeper.client;
    exports io.fluxkeeper.client.call to io.fluxkeeper.client.cli;
    exports io.fluxkeeper.client.connection;
    exports io.fluxkeeper.client.inspect;
    exports io.fluxkeeper.client.options;
    exports io.fluxkeeper.client.past;
    exports io.fluxkeeper.client.recipe;
    exports io.fluxkeeper.client.recipe.barrier;
    exports io.fluxkeeper.client.recipe.config;
    exports io.fluxkeeper.client.recipe.leader;
    exports io.fluxkeeper.client.recipe.lock;
    exports io.fluxkeeper.client.recipe.member;
    exports io.fluxkeeper.client.recipe.partition;
    exports io.fluxkeeper.client.recipe.queue;
    exports io.fluxkeeper.client.recipe.support;
    exports io.fluxkeeper.client.recipe.task;
    exports io.fluxkeeper.client.recipe.work;
    exports io.fluxkeeper.client.session;
    exports io.fluxkeeper.client.support;
    exports io.fluxkeeper.client.watch;
}
