<?xml version="1.0" encoding="UTF-8"?>
<!--
  Turns a published POM into Gradle Module Metadata.

  Maven lets an application's BOM override our versions. Gradle takes the highest version of each jar instead, so our POM
  would upgrade some jars of Netty, say, and leave the application's others behind. The metadata therefore asks for the
  oldest release lines that we test, those of Spring Boot 3.5, and for their BOMs, which keep each library's jars together.
-->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform" xmlns:p="http://maven.apache.org/POM/4.0.0">
  <xsl:output method="text" encoding="UTF-8"/>

  <xsl:template match="/p:project">{
  "formatVersion": "1.1",
  "component": {
    "group": "<xsl:value-of select="p:groupId"/>",
    "module": "<xsl:value-of select="p:artifactId"/>",
    "version": "<xsl:value-of select="p:version"/>"
  },
  "variants": [<xsl:call-template name="variant">
      <xsl:with-param name="usage" select="'api'"/>
    </xsl:call-template>, <xsl:call-template name="variant">
      <xsl:with-param name="usage" select="'runtime'"/>
    </xsl:call-template>]
}
</xsl:template>

  <xsl:template name="variant">
    <xsl:param name="usage"/>
    <xsl:variable name="jar" select="concat(p:artifactId, '-', p:version, '.jar')"/>{
    "name": "<xsl:value-of select="$usage"/>Elements",
    "attributes": {
      "org.gradle.category": "library",
      "org.gradle.dependency.bundling": "external",
      "org.gradle.libraryelements": "jar",
      "org.gradle.usage": "java-<xsl:value-of select="$usage"/>"
    },
    "files": [{"name": "<xsl:value-of select="$jar"/>", "url": "<xsl:value-of select="$jar"/>"}],
    "dependencies": [<xsl:apply-templates
        select="p:dependencies/p:dependency[(p:scope = 'compile' or p:scope = $usage) and not(p:optional = 'true')]"/>
    ]
  }</xsl:template>

  <xsl:template match="p:dependency">
    <xsl:variable name="bom">
      <xsl:choose>
        <xsl:when test="p:groupId = 'io.netty'">io.netty:netty-bom@4.1.135.Final</xsl:when>
        <xsl:when test="p:groupId = 'io.micrometer'">io.micrometer:micrometer-bom@1.15.12</xsl:when>
        <xsl:when test="starts-with(p:groupId, 'io.projectreactor')">io.projectreactor:reactor-bom@2024.0.18</xsl:when>
        <xsl:when test="starts-with(p:groupId, 'com.fasterxml.jackson')">com.fasterxml.jackson:jackson-bom@2.21.4</xsl:when>
      </xsl:choose>
    </xsl:variable>
    <xsl:variable name="version">
      <xsl:choose>
        <xsl:when test="p:groupId = 'org.slf4j'">2.0.17</xsl:when>
        <xsl:when test="p:groupId = 'org.springframework.boot'">3.5.0</xsl:when>
        <xsl:otherwise><xsl:value-of select="p:version"/></xsl:otherwise>
      </xsl:choose>
    </xsl:variable>
    <xsl:if test="position() > 1">,</xsl:if>
    <xsl:if test="$bom != ''">
      {
        "group": "<xsl:value-of select="substring-before($bom, ':')"/>",
        "module": "<xsl:value-of select="substring-before(substring-after($bom, ':'), '@')"/>",
        "version": {"requires": "<xsl:value-of select="substring-after($bom, '@')"/>"},
        "attributes": {"org.gradle.category": "platform"}
      },</xsl:if>
      {
        "group": "<xsl:value-of select="p:groupId"/>",
        "module": "<xsl:value-of select="p:artifactId"/>"<xsl:if test="$bom = ''">,
        "version": {"requires": "<xsl:value-of select="$version"/>"}</xsl:if>
    <xsl:apply-templates select="p:classifier | p:exclusions"/>
      }</xsl:template>

  <xsl:template match="p:classifier">,
        "thirdPartyCompatibility": {"artifactSelector": {
          "name": "<xsl:value-of select="../p:artifactId"/>", "type": "jar", "extension": "jar",
          "classifier": "<xsl:value-of select="."/>"
        }}</xsl:template>

  <xsl:template match="p:exclusions">,
        "excludes": [<xsl:for-each select="p:exclusion"><xsl:if test="position() > 1">,</xsl:if>
          {"group": "<xsl:value-of select="p:groupId"/>", "module": "<xsl:value-of select="p:artifactId"/>"}</xsl:for-each>
        ]</xsl:template>
</xsl:stylesheet>
