package io.fluxkeeper.spring.shop;

import org.springframework.boot.context.properties.ConfigurationProperties;

@ConfigurationProperties("greeting")
record Greeting(String text) {}
