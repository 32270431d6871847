package io.fluxkeeper.core.znode;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.function.Function;

/** Maps the common {@code java.time} types to ISO 8601 strings, for applications without Jackson's JSR 310 module. */
final class IsoTimeModule extends SimpleModule {
    private static final long serialVersionUID = 1L;

    IsoTimeModule() {
        add(Instant.class, Instant::parse);
        add(Duration.class, Duration::parse);
        add(Period.class, Period::parse);
        add(LocalDate.class, LocalDate::parse);
        add(LocalTime.class, LocalTime::parse);
        add(LocalDateTime.class, LocalDateTime::parse);
        add(OffsetDateTime.class, OffsetDateTime::parse);
        add(ZonedDateTime.class, ZonedDateTime::parse);
    }

    private <T> void add(Class<T> type, Function<String, T> parser) {
        addSerializer(type, ToStringSerializer.instance);
        addDeserializer(type, new FromStringDeserializer<T>(type) {
            @Override
            protected T _deserialize(String text, DeserializationContext context) throws IOException {
                try {
                    return parser.apply(text);
                } catch (DateTimeException invalid) {
                    throw context.weirdStringException(text, type, "expected ISO 8601");
                }
            }
        });
    }
}
