<?xml version="1.0" encoding="UTF-8"?>
<!-- Copies the libraries for applications into the layout of a Maven repository. store-testing contains the server. -->
<project name="repository" default="write">
  <macrodef name="pom">
    <attribute name="artifact"/>
    <attribute name="module" default="@{artifact}"/>
    <sequential>
      <copy file="${checkout}/@{module}/pom.xml"
            tofile="${repository}/dev/store/@{artifact}/${version}/@{artifact}-${version}.pom"/>
    </sequential>
  </macrodef>

  <macrodef name="library">
    <attribute name="artifact"/>
    <attribute name="module" default="@{artifact}"/>
    <sequential>
      <pom artifact="@{artifact}" module="@{module}"/>
      <copy todir="${repository}/dev/store/@{artifact}/${version}">
        <filelist dir="${checkout}/@{module}/target">
          <file name="@{artifact}-${version}.jar"/>
          <file name="@{artifact}-${version}-sources.jar"/>
          <file name="@{artifact}-${version}-javadoc.jar"/>
        </filelist>
      </copy>
    </sequential>
  </macrodef>

  <target name="write">
    <delete dir="${repository}"/>
    <pom artifact="store-parent" module="."/>
    <pom artifact="store-bom"/>
    <library artifact="store-api"/>
    <library artifact="store-testing"/>
    <library artifact="store-spring-boot-starter" module="clients/spring"/>
    <checksum algorithm="SHA-1" fileext=".sha1">
      <fileset dir="${repository}" includes="**/*.pom,**/*.jar"/>
    </checksum>
  </target>
</project>
