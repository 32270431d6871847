package io.fluxkeeper.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.Codec;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.ClassUtils;

/** Chooses the client's codec: a {@link Codec} bean, or else the application's JSON mapper. */
final class ApplicationCodec {
    private static final boolean JACKSON_3 =
            ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", ApplicationCodec.class.getClassLoader());

    private ApplicationCodec() {}

    static Optional<Codec> find(BeanFactory beans) {
        return Optional.ofNullable(beans.getBeanProvider(Codec.class).getIfAvailable())
                .or(() -> JACKSON_3 ? Jackson3Codec.find(beans) : Optional.empty())
                .or(() -> Optional.ofNullable(
                                beans.getBeanProvider(ObjectMapper.class).getIfUnique())
                        .filter(mapper -> "JSON".equals(mapper.getFactory().getFormatName()))
                        .map(Codec::jackson));
    }
}
